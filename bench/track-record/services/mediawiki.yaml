# On PostgreSQL, an edit is lost, and an edit during a move overwrites the redirect. The user is anonymous.
# Set `$wgRateLimits = [];`, and let `*` move pages.
# The API refuses with status 200, so `refused` leaves only the outcomes in which a request has had an effect.
system:
  at: { n1: 127.0.0.1 }
  client: { http: 8080 }
workload:
  requests:
    - {
        do: 'POST /api.php?format=json&action=edit',
        form: { title: '{fresh}', text: first, createonly: 1, token: '+\' },
        refused: 200,
      }
    - {
        do: 'POST /api.php?format=json&action=edit',
        form: { title: '{fresh}', appendtext: ' second', token: '+\' },
        refused: 200,
      }
    - {
        do: 'POST /api.php?format=json&action=move',
        form: { from: '{fresh}', to: 'Moved {fresh}', token: '+\' },
        refused: 200,
      }
    - {
        do: 'GET /api.php?format=json&formatversion=2&action=query&prop=revisions&rvprop=content&titles={fresh}|Moved_{fresh}',
      }
