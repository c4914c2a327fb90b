# Two posts get one slug, and an edit of the excerpt undoes one of the content. APP_PASSWORD is an application password of admin.
system:
  at: { n1: 127.0.0.1 }
  client: { http: 8080 }
  login: { user: admin, password: '${APP_PASSWORD}' }
workload:
  requests:
    - {
        do: 'POST /?rest_route=/wp/v2/posts',
        json: { title: '{fresh}', status: publish },
        take: { id: json.id },
      }
    - { do: 'POST /?rest_route=/wp/v2/posts/{id}', json: { content: text } }
    - { do: 'POST /?rest_route=/wp/v2/posts/{id}', json: { excerpt: summary } }
    - { do: 'GET /?rest_route=/wp/v2/posts&search={fresh}' }
