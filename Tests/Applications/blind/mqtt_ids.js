// A service that hands out IDs over MQTT: `mqtt_ids.js service`; else its driver for `unique-ids`.
// CLEAN gives the service a clean session.
const { randomUUID } = require("crypto");
const { EventEmitter, once } = require("events");
const readline = require("readline");
const mqtt = require("mqtt");

function listen(topic, options) {
  const client = mqtt.connect("mqtt://broker", options);
  client.on("error", (error) => console.error(error.message));
  client.subscribe(topic, { qos: 1 }, (error) => console.error(error ?? "subscribed"));
  return client;
}

function logLostSubscription(client) {
  let state = "new";
  client.on("packetreceive", (packet) => {
    if (packet.cmd === "suback") state = "subscribed";
    if (packet.cmd === "connack" && !packet.sessionPresent && state !== "new") state = "lost";
  });
  setInterval(() => {
    if (client.connected && state === "lost") console.error("connected without the subscription");
  }, 5000);
}

function serve() {
  const client = listen("requests", { clientId: "service", clean: Boolean(process.env.CLEAN) });
  client.on("message", (_, replyTo) => client.publish(replyTo.toString(), randomUUID()));
  logLostSubscription(client);
}

async function drive() {
  const inbox = randomUUID();
  const client = listen(`${inbox}/+`, {});
  const replies = new EventEmitter();
  client.on("message", (topic, id) => replies.emit(topic, id.toString()));
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const { src, dest, body } = JSON.parse(line);
    const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
    try {
      if (body.type === "generate") {
        const topic = `${inbox}/${body.msg_id}`;
        client.publish("requests", topic);
        [reply.id] = await once(replies, topic, { signal: AbortSignal.timeout(2000) });
      }
    } catch (error) {
      Object.assign(reply, { type: "error", code: 13, text: error.message });
    }
    console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
  }
}

if (process.argv[2] === "service") serve();
else drive();
