/** The messages between the main thread and a network thread (docs/internals/network-threads.md). */
import type { FrameRule, TlsSettings } from '@samsa/base'

/** The shared memory of one network thread. */
export interface ThreadSetup {
  /** The ring of messages from the main thread. */
  readonly commands: SharedArrayBuffer
  /** The ring of messages to the main thread. */
  readonly events: SharedArrayBuffer
  /** Memory for the frames that the network thread assembles. */
  readonly arena: SharedArrayBuffer
}

/** Kinds of messages to a network thread. Commands for a socket that has already closed are ignored. */
export const Command = {
  /** Serve the socket that was sent. Argument: the TLS settings slot, or `NO_TLS`. */
  ACCEPT: 1,
  /** Connect to the address that was sent. Argument: the TLS settings slot, or `NO_TLS`. */
  CONNECT: 2,
  /** Store the TLS settings that were sent. Arguments: their slot, and 1 if they are a server's. */
  TLS_SETTINGS: 3,
  /** Respond to the TLS ClientHello. */
  PROCEED: 4,
  /** Arguments: the index in `FRAME_KINDS` or −1 to stop, the size limit, and the API version. */
  ASSEMBLE: 5,
  /** The main thread has consumed input. Argument: its weight (see `READ_WINDOW_BYTES`). */
  CONSUMED: 6,
  /** Reuse a frame's memory. Argument: its position in the arena. */
  RELEASE: 7,
  /** Send the payload. */
  WRITE: 8,
  /** Send a range of a file. Arguments: the descriptor, the position and the size. */
  WRITE_FILE: 9,
  /** Send FIN after the queued output. */
  END: 10,
  /** Close the socket. Argument: 1 if the queued output was reported as written, and should still be sent. */
  DESTROY: 11,
} as const

/** Kinds of messages to the main thread. */
export const Event = {
  /** The thread's program has started. */
  READY: 1,
  /** An outgoing connection is established. Payload: its local address, as JSON. */
  CONNECTED: 2,
  /** The TLS ClientHello has arrived. */
  HELLO: 3,
  /** Second argument: the milliseconds that the response to a ClientHello took. */
  PROCEEDED: 4,
  /** The TLS handshake succeeded. Payload: the client certificate, if any. */
  SECURED: 5,
  /** The TLS handshake failed, and the socket is closed. Payload: a `HandshakeFailure`, as JSON. */
  HANDSHAKE_FAILED: 6,
  /** Payload: received bytes that are not part of an assembled frame. */
  DATA: 7,
  /** A whole frame. Arguments: its position in the arena, its size, and the length of its batch checks. */
  FRAME: 8,
  /** More bytes of a frame have arrived, but not all of them. */
  PARTIAL_FRAME: 9,
  /** The peer sent FIN. */
  END: 10,
  /** The kernel has accepted output. Argument: the number of payload bytes. */
  WRITTEN: 11,
  /** The oldest queued file range is no longer needed. Second argument: where in it a read failed, or −1. */
  FILE_DONE: 12,
  /** The socket is closed, and none of its file ranges is needed. Payload: the error, if any, as JSON. */
  CLOSED: 13,
  /** The thread cannot load the native library for sendfile. Payload: the error message, as JSON. */
  NO_SENDFILE: 14,
} as const

/** An error message can quote a host name or path of any length, and must fit into one message to the main thread. */
export const ERROR_CHARACTERS_MAX = 1024

export const NO_TLS = -1
export const FRAME_KINDS: readonly FrameRule['kind'][] = ['produceRequest', 'fetchResponse']

/** TLS settings without their functions, which cannot be sent to another thread. */
export interface SentTlsSettings extends Omit<TlsSettings, 'peerRules'> {
  readonly hasPeerRules: boolean
}

/**
 * A network thread stops reading a socket while the main thread has not consumed this weight of its input. Bytes
 * weigh their size (`dataWeight`). An assembled frame weighs less (`frameWeight`), since the arena already bounds its
 * memory.
 */
export const READ_WINDOW_BYTES = 131_072
/** Writes are acknowledged in steps of this size. A socket with this much unacknowledged output is backed up. */
export const WRITE_STEP_BYTES = 32_768

/**
 * Returns the most output that the main thread passes to a network thread for one socket, before the kernel has accepted
 * it. It is also what a consumer can get in one turn of the main thread, so it must keep up with the producers' input.
 * The more sockets of the thread are backed up, the more output stays on the main thread, where the memory budget counts
 * it.
 */
export function computeWriteWindow(backedUpCount: number): number {
  if (backedUpCount <= 2) return 2_097_152
  return backedUpCount <= 32 ? 262_144 : WRITE_STEP_BYTES
}

/** Progress is acknowledged in steps of this fraction of a window, so that most requests need no acknowledgement. */
export const ACKNOWLEDGED_FRACTION = 0.25

/** Minimum weight of a message. Each queued one costs memory, so one-byte reads must not queue up by the thousand. */
const DATA_WEIGHT_MIN = 256

export function dataWeight(sizeBytes: number): number {
  return Math.max(sizeBytes, DATA_WEIGHT_MIN)
}

export function frameWeight(sizeBytes: number): number {
  return Math.ceil(sizeBytes / 8)
}

/** The position of a frame's batch checks, which follow the frame in the arena. */
export function checksPosition(framePosition: number, sizeBytes: number): number {
  return framePosition + Math.ceil(sizeBytes / 8) * 8
}

export function encodeJson(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value))
}

export function decodeJson(payload: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(payload.slice()))
}
