# Garage 2, started through bash.
extends: ./load.yaml
name: garage
system:
  nodes: 3
  command: bash -c 'exec garage -c {data}/garage.toml server'
  env:
    # Fixed keys for tests, so that the configuration can list the peers.
    NODE_KEYS: >-
      AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQGKiOPddAnxlf1S2y08ul1yymcJvx2UEhvzdIgBtA9vXA==
      AgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgKBOXcOqH0XX1ajVGbDTH7My42KkbTuN6Jd9g9bj8mzlA==
      AwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwPtSSjGKNHCxurpAziQWZVhKVknOlxj+TY2wUYUrIc30Q==
  setup: sh -c 'umask 077; mkdir meta; echo $NODE_KEYS | cut -d" " -f{number} | base64 -d > meta/node_key'
  files:
    garage.toml: |
      replication_factor = 3
      metadata_dir = "{data}/meta"
      data_dir = "{data}/data"
      metadata_fsync = true
      data_fsync = true
      rpc_bind_addr = "{ip}:3901"
      rpc_public_addr = "{ip}:3901"
      rpc_secret = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
      bootstrap_peers = [
        "8a88e3dd7409f195fd52db2d3cba5d72ca6709bf1d94121bf3748801b40f6f5c@n1:3901",
        "8139770ea87d175f56a35466c34c7ecccb8d8a91b4ee37a25df60f5b8fc9b394@n2:3901",
        "ed4928c628d1c2c6eae90338905995612959273a5c63f93636c14614ac8737d1@n3:3901",
      ]
      s3_api = { api_bind_addr = "{ip}:3900", s3_region = "garage" }
      admin = { api_bind_addr = "{ip}:3903", admin_token = "test" }
  ready: { port: 3903 }
  prepare:
    - each: all
      http: GET :3903/v2/GetNodeInfo?node=self
      headers: &admin { authorization: Bearer test }
      take: { id: '/"nodeId": *"(\w+)"/' }
    # Garage would try its bootstrap peers again only after a minute.
    - {
        each: all,
        on: n1,
        http: 'POST :3903/v2/ConnectClusterNodes',
        headers: *admin,
        json: ['{id}@{ip}:3901'],
      }
    - {
        each: all,
        on: n2,
        http: 'POST :3903/v2/ConnectClusterNodes',
        headers: *admin,
        json: ['{id}@{ip}:3901'],
      }
    - each: all
      on: n1
      http: POST :3903/v2/UpdateClusterLayout
      headers: *admin
      json: { roles: [{ id: '{id}', zone: z, tags: [], capacity: 1000000000 }] }
    - { http: 'POST :3903/v2/ApplyClusterLayout', headers: *admin, json: { version: 1 } }
    - { each: all, http: 'GET :3903/health', match: fully operational, within: 90s }
    - http: POST :3903/v2/ImportKey
      headers: *admin
      json:
        accessKeyId: &key GKaaaaaaaaaaaaaaaaaaaaaaaa
        secretAccessKey: &secret bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
      ok: [200, 409]
    - { http: 'POST :3903/v2/CreateBucket', headers: *admin, json: { globalAlias: test }, ok: [200, 409] }
    - { http: 'GET :3903/v2/GetBucketInfo?globalAlias=test', headers: *admin, take: { bucket: json.id } }
    - http: POST :3903/v2/AllowBucketKey
      headers: *admin
      json: { bucketId: '{bucket}', accessKeyId: *key, permissions: { read: true, write: true } }
  client:
    http: 3900
    aws: { service: s3, region: garage, accessKey: *key, secretKey: *secret }
    # Objects over 3 kB are stored as blocks, and smaller ones in the metadata.
    put: { do: 'PUT /test/{key}', body: '{value|pad:4000}', ok: 200 }
    get: { do: 'GET /test/{key}', ok: { 200: text | trim, 404: null } }
checks: [regular-register]
# A crash, because a power loss can undo an acknowledged write to Garage's metadata, and a finding ends the measurement.
schedule:
  - { at: 500ms, for: 1500ms, fault: partition, links: [n1-n2, n1-n3], mode: stall }
  - { at: 2500ms, for: 500ms, fault: crash, nodes: [n2] }
