services:
  store:
    image: local/redis
    command: redis-server --protected-mode no
  web:
    image: local/redis
    command: httpd -f -p 8080 -h /www
    deploy: { replicas: 2 }
    depends_on: [store]
    volumes: ['./cgi-bin:/www/cgi-bin:ro']
    environment: [ATOMIC]
