/** As `Promise.all`, but it rejects only when all have ended: no request of one pass reaches into the next. */
export async function allEnded<Value>(promises: readonly Promise<Value>[]): Promise<Value[]> {
  await Promise.allSettled(promises)
  return Promise.all(promises)
}
