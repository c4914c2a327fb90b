// POST /events creates an event. POST /events/ID/bookings books a seat, and GET /events/ID/bookings lists the bookings.
import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

type Reply = readonly [status: number, body: unknown];

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// Without these listeners, a broken connection would end the process.
pool.on('error', () => {});
pool.on('connect', (client) => client.on('error', (error) => console.error(error.message)));

async function book(event: string, guest: string): Promise<Reply> {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const events = await client.query('SELECT seats FROM events WHERE id = $1', [event]);
    const taken = await client.query('SELECT guest FROM bookings WHERE event = $1', [event]);
    const isFull = taken.rows.length >= events.rows[0].seats;
    if (!isFull) await client.query('INSERT INTO bookings VALUES ($1, $2)', [event, guest]);
    await client.query('COMMIT');
    client.release();
    return isFull ? [409, { error: 'sold out' }] : [201, { guest }];
  } catch (error) {
    client.release(true);
    throw error;
  }
}

async function answer(request: IncomingMessage): Promise<Reply> {
  const [, , event] = request.url!.split('/');
  if (request.method === 'GET')
    return [200, (await pool.query('SELECT guest FROM bookings WHERE event = $1', [event])).rows];

  const { seats, guest } = (await json(request)) as { seats: number; guest: string };
  if (event !== undefined) return book(event, guest);
  return [201, (await pool.query('INSERT INTO events (seats) VALUES ($1) RETURNING *', [seats])).rows[0]];
}

createServer(async (request, response) => {
  const [status, body] = await answer(request).catch((error): Reply => [500, { error: String(error) }]);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(8080);
