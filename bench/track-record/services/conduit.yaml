# One address gets two accounts in a running copy of TonyMckes/conduit-realworld-example-app.
system:
  at: { n1: 127.0.0.1 }
  client: { http: 3001 }
workload:
  requests:
    - do: POST /api/users
      json: { user: { username: '{fresh}', email: '{fresh}@example.test', password: test-1234 } }
