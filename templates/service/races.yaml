# yaml-language-server: $schema=./plan.schema.json
name: NAME-races
system:
  kinds:
    db: { name: postgres }
    app:
      nodes: 2
      cwd: .
      migrate: node migrate.ts
      command: node bookings.ts
      env: { DATABASE_URL: 'postgres://postgres@db/postgres' }
  client: { http: 8080 }
workload:
  requests:
    - { do: POST /events, json: { seats: 1 }, take: { event: json.id } }
    - { do: 'POST /events/{event}/bookings', json: { guest: '{fresh}' } }
    - { do: 'GET /events/{event}/bookings' }
