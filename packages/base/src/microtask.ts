/**
 * The real `queueMicrotask`, captured at load time. Tests may fake the global one (Jest's fake timers do by
 * default), which must not block a broker in the same process. See `doors/node-timers.ts` for the timers.
 */
const ownQueueMicrotask: (callback: () => void) => void = queueMicrotask

export { ownQueueMicrotask as queueMicrotask }
