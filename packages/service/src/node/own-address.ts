import { networkInterfaces } from 'node:os'

/** Returns an address rather than the host's name, which other containers often cannot resolve. */
export function findOwnAddress(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? [])
  return (
    addresses.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? 'localhost'
  )
}
