// A service for `set` whose pool has an error handler. CLIENT_HANDLER gives each of its clients one too.
const http = require("http");
const { Pool } = require("pg");

const pool = new Pool({ host: "postgres", user: "postgres", connectionTimeoutMillis: 3000, query_timeout: 3000 });
const log = (error) => console.error(error.message);
pool.on("error", log);
if (process.env.CLIENT_HANDLER) pool.on("connect", (client) => client.on("error", log));

async function add(element) {
  const client = await pool.connect();
  try {
    await client.query("BEGIN");
    await client.query("INSERT INTO elements VALUES ($1)", [element]);
    await client.query("COMMIT");
  } catch (error) {
    client.release(error);
    throw error;
  }
  client.release();
}

async function read() {
  return JSON.stringify((await pool.query("SELECT element FROM elements")).rows);
}

http.createServer(async (request, response) => {
  try {
    response.end(await (request.method === "POST" ? add(request.url.slice(1)) : read()));
  } catch (error) {
    response.statusCode = 500;
    response.end(error.message);
  }
}).listen(8000);
