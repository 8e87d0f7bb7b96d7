import { expect, test } from 'vitest'
import { parseIpBits, parseIpNetwork } from '../src/ip-network.ts'

test.for([
  ['10.0.0.0/24', '10.0.0.0 10.0.0.255 ::ffff:10.0.0.7', '9.255.255.255 10.0.1.0 a00::'],
  ['10.0.0.9/30', '10.0.0.8 10.0.0.11', '10.0.0.7 10.0.0.12'],
  ['10.0.0.1/32', '10.0.0.1', '10.0.0.0'],
  ['0.0.0.0/0', '0.0.0.1 255.255.255.255', '::1'],
  ['2001:db8::/33', '2001:db8:: 2001:db8:7fff::1%eth0', '2001:db8:8000:: 32.1.13.184'],
  ['::1/128', '0:0:0:0:0:0:0:1', '::'],
  ['::/0', ':: ffff::', '10.0.0.1 ::ffff:10.0.0.1'],
] as const)('%s contains %s, but not %s', ([network, inside, outside]) => {
  const contains = (address: string) => parseIpBits(address)!.startsWith(parseIpNetwork(network)!)
  expect(`${inside} ${outside}`.split(' ').filter(contains).join(' ')).toBe(inside)
})

test.for([
  ['010.000.0.0/08', '4:00001010'],
  ['::/-0', '6:'],
  ['A000::/+4', '6:1010'],
  ['[a000::]/0004', '6:1010'],
  ['a000::%lo/4', '6:1010'],
  ['00a000::01.2.3.0004/4', '6:1010'],
] as const)('the unusual spelling %s is accepted, as in Apache Kafka', ([text, prefix]) => {
  expect(parseIpNetwork(text)).toBe(prefix)
})

test('malformed and IPv4-mapped networks are rejected', () => {
  const texts = [
    ...'* a/b 10.0.0.0 10.0.0.0/ 10.0.0.0/33 10.0.0.0/024 10.0.0.0/+8 10.0.0/8 256.0.0.0/8'.split(
      ' ',
    ),
    ...'::/129 ::/-1 ::/x ::/32/1 2001:::/8 ::ffff:10.0.0.0/120 ::ffff:10.0.0.0/24'.split(' '),
  ]
  expect(texts.filter((text) => parseIpNetwork(text) !== undefined)).toEqual([])
})
