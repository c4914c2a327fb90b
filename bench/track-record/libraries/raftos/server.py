"""A key-value store on raftos that prints its Raft state whenever a message or a new role has changed it.

Usage: server.py IP PEER,PEER,... FOLDER
"""
import asyncio
import json
import os
import sys
from urllib.parse import parse_qsl, urlsplit

import raftos
from raftos.serializers import JSONSerializer
from raftos.state import Leader, State

last_status = None


def print_status(node):
    global last_status
    log, storage = node.log, node.storage
    status = {
        'role': type(node.state).__name__.lower(),
        'term': storage.term,
        'vote': storage.voted_for,
        'commit': log.commit_index,
        'applied': log.last_applied,
        'logEnd': log.last_log_index,
        'lastTerm': log.last_log_term,
    }
    if 0 < log.commit_index <= log.last_log_index:
        status['commitTerm'] = log[log.commit_index]['term']
    if isinstance(node.state, Leader):
        status.update(matchIndex=dict(log.match_index), nextIndex=dict(log.next_index))
    if status != last_status:
        last_status = status
        os.write(1, f'STATUS {json.dumps(status)}\n'.encode())


def print_status_after(name):
    method = getattr(State, name)

    def traced(node, *arguments):
        try:
            method(node, *arguments)
        finally:
            print_status(node)

    setattr(State, name, traced)


async def execute(path, query):
    if not isinstance(State.leader, Leader):
        return 503, None
    if path == '/put':
        await asyncio.wait_for(State.set_value(query['key'], query['value']), 5)
        return 200, None
    try:
        return 200, await State.get_value(query['key'])
    except KeyError:
        return 200, None


async def serve(reader, writer):
    try:
        while True:
            url = urlsplit((await reader.readuntil(b'\r\n\r\n')).split()[1].decode())
            code, result = await execute(url.path, dict(parse_qsl(url.query)))
            body = json.dumps({'result': result})
            writer.write(f'HTTP/1.1 {code} -\r\nContent-Length: {len(body)}\r\n\r\n{body}'.encode())
    except (ConnectionError, asyncio.IncompleteReadError, asyncio.TimeoutError):
        writer.close()


ip, peers, folder = sys.argv[1:]
for name in ('start', 'request_handler', '_change_state'):
    print_status_after(name)
# The log separates its entries with line feeds, which MessagePack does not escape.
raftos.configure({'log_path': folder, 'serializer': JSONSerializer})
loop = asyncio.get_event_loop()
loop.run_until_complete(raftos.register(f'{ip}:7000', cluster=peers.split(',')))
loop.run_until_complete(asyncio.start_server(serve, ip, 8080))
loop.run_forever()
