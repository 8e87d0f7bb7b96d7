import { expect, test } from 'vitest'
import { sendRestRequest } from '../../src/node/send-http.ts'
import { httpsServer } from './https-server.ts'

test('a JSON body is sent only to a server with a trusted certificate', async () => {
  const { url, trusted, received } = await httpsServer(() => [202, 'ok', { 'User-Task-ID': '7' }])
  const response = await sendRestRequest('PUT', url.href, '{}', { trusted, headers: { a: 'b' } })
  expect(response).toMatchObject({ status: 202, text: 'ok', headers: { 'user-task-id': '7' } })
  await expect(sendRestRequest('PUT', url.href, '{}')).rejects.toThrow('certificate')
  expect(received).toMatchObject([
    { line: 'PUT /', body: '{}', headers: { a: 'b', 'content-type': 'application/json' } },
  ])
})

test('a response may reach the size limit, but not exceed it', async () => {
  const { url, trusted } = await httpsServer(() => [200, 'ééé'])
  const get = (responseBytesMax: number) =>
    sendRestRequest('GET', url.href, undefined, { trusted, responseBytesMax })
  expect((await get(6)).text).toBe('ééé')
  for (const limit of [2, 5])
    await expect(get(limit)).rejects.toThrow(`the response is larger than ${limit} bytes`)
})
