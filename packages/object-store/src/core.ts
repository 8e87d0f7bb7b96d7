/** The part of the package that does no real I/O, and so runs in the simulation. */
export * from './forward-store.ts'
export * from './object-store.ts'
