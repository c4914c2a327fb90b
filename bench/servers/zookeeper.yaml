# Debian's ZooKeeper, started by its own bash script.
extends: ./load.yaml
name: zookeeper
system:
  nodes: 3
  command: bash /usr/share/zookeeper/bin/zkServer.sh start-foreground {data}/zoo.cfg
  env: { JMXDISABLE: 'true', JVMFLAGS: -Xmx256m }
  files:
    myid: '{number}'
    zoo.cfg: |
      tickTime=200
      initLimit=20
      syncLimit=5
      maxSessionTimeout=60000
      dataDir={data}
      preAllocSize=64
      clientPort=2181
      admin.enableServer=false
      server.1=n1:2888:3888
      server.2=n2:2888:3888
      server.3=n3:2888:3888
  ready: { port: 2181, send: srvr, match: Zookeeper version }
  client: { module: ./zookeeper-client.mjs, operations: [get, put] }
