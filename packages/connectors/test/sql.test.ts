import { expect, test } from 'vitest'
import { parseJdbcUrl } from '../src/sql/database/jdbc-url.ts'

const parse = (url: string) => parseJdbcUrl({ 'connection.url': url, 'connection.user': 'u' })

test.for([
  ['postgresql://h/d', 'prefer'],
  ['postgresql://h/d?ssl=true', 'verify-full'],
  ['mysql://h/d', 'preferred'],
  ['mysql://h/d?useSSL=true&verifyServerCertificate=true', 'verify_ca'],
  ['mariadb://h/d', 'disabled'],
  ['mariadb://h/d?useSsl=true', 'verify_identity'],
])('jdbc:%s has the TLS mode %s', ([url, mode]) => {
  const { properties } = parse(`jdbc:${url}`)
  expect(properties['database.sslmode'] ?? properties['database.ssl.mode']).toBe(mode)
})

test.for([
  ['oracle:thin:u/secret@h', 'must be jdbc:postgresql'],
  ['mysql://h/d?password=secret&socketFactory=x', 'socketFactory'],
  ['postgresql://h/d?password=secret&sslmode=verify', 'unknown sslmode'],
  ['postgresql://h/d?password=secret%', '%25'],
])('jdbc:%s is invalid, and the error hides its password', ([url, problem]) => {
  expect(() => parse(`jdbc:${url}`)).toThrow(problem)
  expect(() => parse(`jdbc:${url}`)).not.toThrow('secret')
})

test.for([
  'postgresql://h/d?tcpNoDelay=true&targetServerType=any&useSSL=false&readOnly=false',
  'mysql://h/d?maxReconnects=3&testOnBorrow=true&enabledTLSProtocols=TLSv1.2,TLSv1.3',
])('the parameters of jdbc:%s change nothing', (url) => {
  expect(parse(`jdbc:${url}`).properties).toEqual(parse(`jdbc:${url.split('?')[0]}`).properties)
})

test.for([
  ['postgresql://h/d?requireSSL=true', 'Use sslmode'],
  ['postgresql://h/d?channelBinding=require', 'weaken or change the login'],
  ['postgresql://h/d?readOnly=true', 'allow writes'],
  ['mysql://h/d?ssl=true', 'Use sslMode'],
  ['mysql://h/d?tlsVersions=TLSv1.3', 'allows both'],
  ['mysql://h/d?yearIsDateType=false', 'change the values'],
  ['mysql://h/d?unheardOf=1', 'Remove it'],
])('jdbc:%s is rejected with the reason', ([url, reason]) => {
  expect(() => parse(`jdbc:${url}`)).toThrow(reason)
})
