import { expect, test } from 'vitest'
import type { OperationContext } from '../src/api/frame/operation.ts'
import { requireSchemaAccess } from '../src/api/services/registry-access.ts'

/** The user may describe only the topic `orders`, whose subject has the ID in the default context. */
function authorize(withSubject: { status: number; text: string }): Promise<void> {
  const context = {
    user: {},
    config: {
      schemasTopic: '_schemas',
      urls: { registry: ['http://127.0.0.1'] },
      services: { registry: {} },
    },
    platform: {
      sendHttp: async ({ url }: { url: string }) =>
        url.includes('subject=') ? withSubject : { status: 200, text: '["orders-value"]' },
    },
    kafka: {
      cached: (_key: string, _ageMsMax: number, load: () => unknown) => load(),
      admin: {
        describeTopicOperations: async (topics: string[]) =>
          new Map(topics.map((topic) => [topic, new Set(topic === 'orders' ? ['describe'] : [])])),
      },
    },
  }
  return requireSchemaAccess(context as unknown as OperationContext, 1, 'retries-value')
}

test("an ID is authorized without the topic's subject only if the registry rejects that subject", async () => {
  await expect(
    authorize({ status: 404, text: '{"message":"Schema not found"}' }),
  ).resolves.toBeUndefined()
  for (const text of ['[":.other:retries-value"]', '[]'])
    await expect(authorize({ status: 200, text })).rejects.toThrow('may not describe')
})
