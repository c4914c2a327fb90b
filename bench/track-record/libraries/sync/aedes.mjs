// The MQTT broker Aedes on n1, and a client with a persistent session on every node. Each element is a retained message.
import { Aedes } from 'aedes';
import { defineSystem } from 'faultline';
import mqtt from 'mqtt';
import { createServer } from 'node:net';

export default defineSystem(async ({ id }) => {
  if (id === 'n1') createServer((await Aedes.createBroker()).handle).listen(1883);

  const elements = new Map();
  const client = mqtt.connect('mqtt://n1', { clientId: id, clean: false, reconnectPeriod: 200 });
  client.on('error', console.log).on('message', (topic, payload) => elements.set(topic, JSON.parse(payload)));

  const subscribe = () => client.subscribeAsync('sets/#', { qos: 1 }).catch(subscribe);
  await subscribe();

  return {
    operations: {
      async add({ key, value }) {
        await client.publishAsync(`sets/${key}/${value}`, JSON.stringify({ key, value }), {
          qos: 1,
          retain: true,
        });
      },
      read: ({ key }) =>
        [...elements.values()].flatMap((element) => (element.key === key ? element.value : [])).sort(),
    },
  };
});
