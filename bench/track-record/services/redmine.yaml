# Two projects get one identifier, two versions get one name, and two issues block each other.
# Enable the REST API, and load the default data. APP_PASSWORD is the password of admin.
system:
  at: { n1: 127.0.0.1 }
  client: { http: 3000 }
  login: { user: admin, password: '${APP_PASSWORD}' }
workload:
  requests:
    - { do: POST /projects.json, json: { project: { name: '{fresh}', identifier: '{fresh}' } } }
    - { do: 'POST /projects/{fresh}/versions.json', json: { version: { name: first } } }
    - { do: 'GET /projects/{fresh}/versions.json' }
    - {
        do: 'POST /projects/{fresh}/issues.json',
        json: { issue: { subject: Egg } },
        take: { egg: json.issue.id },
      }
    - {
        do: 'POST /projects/{fresh}/issues.json',
        json: { issue: { subject: Hen } },
        take: { hen: json.issue.id },
      }
    - {
        do: 'POST /issues/{egg}/relations.json',
        json: { relation: { issue_to_id: '{hen}', relation_type: blocks } },
      }
    - {
        do: 'POST /issues/{hen}/relations.json',
        json: { relation: { issue_to_id: '{egg}', relation_type: blocks } },
        ok: [201, 422],
      }
    - { do: 'GET /issues/{egg}/relations.json' }
