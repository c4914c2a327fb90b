# A crash inside a PUT leaves an object that is neither the old nor the new one.
host: sim
system:
  command: node node_modules/s3rver/bin/s3rver.js --directory data --address 0.0.0.0 --silent --no-vhost-buckets
  client: { http: 4568 }
  prepare: { http: 'PUT :4568/bucket', ok: [200, 409] }
workload:
  requests:
    - { do: 'PUT /bucket/{fresh}', body: text }
    - { do: 'GET /bucket/{fresh}' }
explore: { faults: [crash] }
