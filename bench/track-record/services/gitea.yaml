# An organization gets two teams with one name. APP_PASSWORD is the password of the user tester.
system:
  at: { n1: 127.0.0.1 }
  client: { http: 3000 }
  login: { user: tester, password: '${APP_PASSWORD}' }
workload:
  requests:
    - { do: POST /api/v1/orgs, json: { username: '{fresh}' } }
    - { do: 'POST /api/v1/orgs/{fresh}/teams', json: { name: devs, permission: read, units: [repo.code] } }
    - { do: 'GET /api/v1/orgs/{fresh}/teams' }
