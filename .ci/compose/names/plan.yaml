system:
  compose: compose.yaml
  client: { to: web, http: 8080 }
workload:
  requests: [{ do: 'POST /cgi-bin/claim?{fresh}' }]
host: lockstep
seed: 1
