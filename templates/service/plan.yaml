# yaml-language-server: $schema=./plan.schema.json
name: NAME
system:
  kinds:
    db: { name: postgres }
    app:
      nodes: 2
      after: db
      cwd: .
      migrate: node migrate.ts
      command: node server.ts
      env: { DATABASE_URL: 'postgres://postgres@db/postgres' }
  client:
    to: app
    http: 8080
    add: { do: 'POST /orders/{key}/{value}', ok: 201 }
    read: { do: 'GET /orders/{key}', ok: { 200: json } }
  invariants:
    charged: { sql: select id from orders except select order_id from charges }
workload: { name: set }
time: 10s
