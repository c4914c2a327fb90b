# Two invitations of one address both succeed, although the second is refused in sequence.
host: lockstep
system:
  kinds:
    db: { name: postgres }
    app: { cwd: ., migrate: node better-auth.mjs migrate, command: node better-auth.mjs }
  client: { http: 3000, headers: { origin: 'http://app:3000' } }
workload:
  requests:
    - do: POST /api/auth/sign-up/email
      json: { name: owner, email: '{fresh}@example.test', password: test-1234 }
      take: { session: cookies }
    - do: POST /api/auth/organization/create
      headers: &owner { cookie: '{session}' }
      json: { name: '{fresh}', slug: '{fresh}' }
      take: { id: json.id }
    - race:
        - &invite
          do: POST /api/auth/organization/invite-member
          headers: *owner
          json: { organizationId: '{id}', email: guest@example.test, role: member }
        - *invite
    - { do: 'GET /api/auth/organization/list-invitations?organizationId={id}', headers: *owner }
