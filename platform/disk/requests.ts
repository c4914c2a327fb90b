/** Decodes the kernel's FUSE requests, executes them on `Files` and sends the replies. */
import { constants, statfsSync } from 'node:fs';
import { SystemError, errnoOf, throwErrno } from './errno.ts';
import type { AttributeChanges, Files } from './files.ts';
import type { FolderEntry } from './folders.ts';
import type { OperationGate } from './gate.ts';
import type { DiskHealth } from './health.ts';
import { canLinkOpenFiles } from './native.ts';
import { toFileOperation, WRITE_BACK_FLAG } from './operations.ts';
import {
  RequestBody,
  OPCODES,
  SETATTR_FLAGS,
  attributesReply,
  direntsReply,
  entryReply,
  initReply,
  openReply,
  encodeReply,
  statfsReply,
  writeReply,
  type DirectoryEntry,
  type Request,
} from './protocol.ts';
import { IOCTL_FILTERED, IOCTL_SYNC_ALL } from './sync-filter.ts';

type ReplyBody = Uint8Array | undefined;
type SuccessCallback = (answer?: ReplyBody) => void;
type ErrorCallback = (error: unknown) => void;
type SendReply = (message: Uint8Array[]) => void;

/** Mode flags of `fallocate`. */
const FALLOC_FL_KEEP_SIZE = 1;
const FALLOC_FL_PUNCH_HOLE = 2;
const NO_REPLACE = 1;
/** A `fuse_ioctl_out` with result 0. */
const IOCTL_SUCCESS_REPLY = new Uint8Array(16);
/** Marks the request of an `fdatasync`. */
const DATA_ONLY_FLAG = 1;
/** Mask of the access mode in open flags. */
const ACCESS_MODE_MASK = constants.O_WRONLY | constants.O_RDWR;

export class FuseRequestHandler {
  readonly #files: Files;
  readonly #diskHealth: DiskHealth;
  readonly #gate: OperationGate;
  readonly #root: string;
  readonly #send: SendReply;
  /** Snapshots of the folders being listed, by handle. */
  readonly #listingsByHandle = new Map<number, readonly DirectoryEntry[]>();
  #nextFolderHandle = 1;
  /** Whether the running program's `sync` and `syncfs` calls reach the disk (`sync-filter.ts`). */
  isSyncfsIntercepted = false;

  constructor(parts: {
    files: Files;
    health: DiskHealth;
    gate: OperationGate;
    root: string;
    send: SendReply;
  }) {
    this.#files = parts.files;
    this.#diskHealth = parts.health;
    this.#gate = parts.gate;
    this.#root = parts.root;
    this.#send = parts.send;
  }

  answer(request: Request): void {
    const { op, unique, node, body } = request;
    // These requests have no reply.
    if (op === OPCODES.forget) return this.#files.forget(node);
    if (op === OPCODES.batchForget) return this.#forgetAll(request);
    if (op === OPCODES.interrupt) return;
    const send: SuccessCallback = (answer) => this.#send(encodeReply(unique, 0, answer));
    const fail: ErrorCallback = (error) => this.#send(encodeReply(unique, errnoOf(error)));
    try {
      if (op !== OPCODES.release && op !== OPCODES.releasedir && op !== OPCODES.init)
        this.#diskHealth.checkPower();
      const operation = toFileOperation(request, this.#files);
      if (operation === undefined) return this.#execute(request, send, fail);
      if (operation.operation !== 'sync') this.#diskHealth.checkChange();
      if (op === OPCODES.write) this.#files.noteWriter(node, request.pid);
      // The request may outlive the buffer that it was read into.
      const copy = { ...request, body: new RequestBody(Buffer.from(body.bytes)) };
      const gate = this.#gate;
      if (gate.isHolding) return gate.defer(() => this.answer(copy));
      gate.onOperation('before', operation, (isCancelled) => {
        if (isCancelled) fail(new SystemError('EIO'));
        else this.#execute(copy, (answer) => gate.onOperation('after', operation, () => send(answer)), fail);
      });
    } catch (error) {
      fail(error);
    }
  }

  /** Calls either `succeed` or `fail`, which for a slow sync happens later. */
  #execute(request: Request, succeed: SuccessCallback, fail: ErrorCallback): void {
    const { op, node, body } = request;
    const files = this.#files;
    const sync = (commit: () => void, answer?: ReplyBody): void => {
      const done = (): void => {
        commit();
        succeed(answer);
      };
      this.#diskHealth.sync(done, fail);
    };
    try {
      if (op === OPCODES.fsync && this.#diskHealth.failsSyncs) files.failSync(body.u64(0));
      if (op === OPCODES.fsync)
        sync(files.sync(body.u64(0), undefined, (body.u32(8) & DATA_ONLY_FLAG) !== 0));
      else if (op === OPCODES.fsyncdir) sync(files.syncFolder(node));
      else if (op === OPCODES.ioctl && body.u32(12) === IOCTL_SYNC_ALL)
        sync(files.syncAll(), IOCTL_SUCCESS_REPLY);
      else succeed(this.#handleRequest(request));
    } catch (error) {
      fail(error);
    }
  }

  #handleRequest(request: Request): ReplyBody {
    const { op, node, body, uid, gid } = request;
    const disk = this.#files;
    const { folders } = disk;
    const owner = { uid, gid };
    if (SPACE_CONSUMING_OPCODES.has(op)) this.#diskHealth.checkSpace(op === OPCODES.create);
    switch (op) {
      case OPCODES.init:
        return initReply(body);
      case OPCODES.lookup:
        return encodeEntry(folders.lookup(node, body.text(0)));
      case OPCODES.getattr:
        return attributesReply(node, disk.stat(node));
      case OPCODES.setattr:
        disk.changeAttributes(node, parseAttributeChanges(request));
        return attributesReply(node, disk.stat(node));
      case OPCODES.readlink:
        return Buffer.from(folders.readlink(node));
      case OPCODES.symlink: {
        const [name, target] = body.texts(0);
        return encodeEntry(folders.symlink(node, name, target, owner));
      }
      case OPCODES.mknod:
        return encodeEntry(folders.mknod(node, body.text(16), body.u32(0), owner));
      case OPCODES.mkdir:
        return encodeEntry(folders.mkdir(node, body.text(8), body.u32(0) & 0o7777, owner));
      case OPCODES.unlink:
        return void folders.unlink(node, body.text(0));
      case OPCODES.rmdir:
        return void folders.rmdir(node, body.text(0));
      case OPCODES.rename:
        return this.#rename(request, 8, 0);
      case OPCODES.rename2:
        return this.#rename(request, 16, body.u32(8));
      case OPCODES.link:
        return encodeEntry(folders.link(body.u64(0), node, body.text(8)));
      case OPCODES.open:
        return openReply(disk.open(node, (body.u32(0) & ACCESS_MODE_MASK) !== constants.O_RDONLY));
      case OPCODES.create: {
        const isNew = (body.u32(0) & constants.O_EXCL) !== 0;
        const createdEntry = disk.create(node, body.text(16), body.u32(4) & 0o7777, isNew, owner);
        return Buffer.concat([encodeEntry(createdEntry), openReply(createdEntry.handle)]);
      }
      case OPCODES.tmpfile: {
        if (!canLinkOpenFiles()) throwErrno('ENOSYS');
        const createdEntry = disk.createUnnamed(node, body.u32(4) & 0o7777, owner);
        return Buffer.concat([encodeEntry(createdEntry), openReply(createdEntry.handle)]);
      }
      case OPCODES.read:
        return disk.read(body.u64(0), body.u64(8), body.u32(16));
      case OPCODES.write:
        return this.#write(request);
      case OPCODES.release:
        return void disk.close(body.u64(0));
      case OPCODES.fallocate:
        return void this.#allocate(request);
      case OPCODES.statfs:
        return statfsReply(statfsSync(this.#root, { bigint: true }), this.#diskHealth.isFull);
      case OPCODES.opendir:
        return openReply(this.#nextFolderHandle++);
      case OPCODES.readdir: {
        const handle = body.u64(0);
        const offset = body.u64(8);
        if (offset === 0) this.#listingsByHandle.set(handle, folders.list(node));
        return direntsReply(this.#listingsByHandle.get(handle) ?? [], offset, body.u32(16));
      }
      case OPCODES.releasedir:
        this.#listingsByHandle.delete(body.u64(0));
        return undefined;
      case OPCODES.ioctl:
        if (body.u32(12) !== IOCTL_FILTERED) throwErrno('ENOTTY');
        this.isSyncfsIntercepted = true;
        return IOCTL_SUCCESS_REPLY;
      case OPCODES.destroy:
        return undefined;
      default:
        return throwErrno('ENOSYS');
    }
  }

  #write({ body }: Request): ReplyBody {
    const handle = body.u64(0);
    const offset = body.u64(8);
    const size = body.u32(16);
    // The kernel would not notice a short write of mapped pages.
    if ((body.u32(20) & WRITE_BACK_FLAG) !== 0) this.#diskHealth.checkSpace();
    const fitting = this.#diskHealth.takeSpace({ from: offset, to: offset + size });
    const written = this.#files.write(handle, offset, body.bytes.subarray(40, 40 + fitting));
    return writeReply(written);
  }

  #rename({ node, body }: Request, names: number, flags: number): ReplyBody {
    if ((flags & ~NO_REPLACE) !== 0) throwErrno('EINVAL');
    const [from, to] = body.texts(names);
    return void this.#files.folders.rename(node, from, body.u64(0), to, flags !== NO_REPLACE);
  }

  #allocate({ body }: Request): void {
    const handle = body.u64(0);
    const from = body.u64(8);
    const mode = body.u32(24);
    const to = from + body.u64(16);
    if (mode === 0) this.#files.extend(handle, to);
    else if (mode === (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE))
      this.#files.punchHole(handle, { from, to });
    else if (mode !== FALLOC_FL_KEEP_SIZE) throwErrno('EOPNOTSUPP');
  }

  #forgetAll({ body }: Request): void {
    for (let index = 0; index < body.u32(0); index++) this.#files.forget(body.u64(8 + index * 16));
  }
}

/** Operations that need space and fail on a full disk. */
const SPACE_CONSUMING_OPCODES: ReadonlySet<number> = new Set([
  OPCODES.create,
  OPCODES.tmpfile,
  OPCODES.mknod,
  OPCODES.mkdir,
  OPCODES.symlink,
  OPCODES.link,
  OPCODES.fallocate,
]);

function encodeEntry({ id, stat }: FolderEntry): Buffer {
  return entryReply(id, stat);
}

function parseAttributeChanges({ body }: Request): AttributeChanges {
  const fields = body.u32(0);
  const now = Date.now() / 1000;
  const has = (field: number): boolean => (fields & field) !== 0;
  const time = (at: number, nanoseconds: number): number => body.u64(at) + body.u32(nanoseconds) / 1e9;
  return {
    mode: has(SETATTR_FLAGS.mode) ? body.u32(68) & 0o7777 : undefined,
    uid: has(SETATTR_FLAGS.uid) ? body.u32(76) : undefined,
    gid: has(SETATTR_FLAGS.gid) ? body.u32(80) : undefined,
    size: has(SETATTR_FLAGS.size) ? body.u64(16) : undefined,
    atime: has(SETATTR_FLAGS.atimeNow) ? now : has(SETATTR_FLAGS.atime) ? time(32, 56) : undefined,
    mtime: has(SETATTR_FLAGS.mtimeNow) ? now : has(SETATTR_FLAGS.mtime) ? time(40, 60) : undefined,
  };
}
