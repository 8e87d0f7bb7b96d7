// A NestJS microservice that copies events and replies to requests, and its client. The argument is the directory in
// which NestJS is installed.
import { createRequire } from 'node:module'
import { setTimeout } from 'node:timers/promises'

const require = createRequire(`${process.argv[2]}/`)
require('reflect-metadata')
const { Controller, Module } = require('@nestjs/common')
const { NestFactory } = require('@nestjs/core')
const { ClientKafka, EventPattern, MessagePattern, Transport } = require('@nestjs/microservices')
const { lastValueFrom, timeout } = require('rxjs')

const options = {
  client: { brokers: process.env.BOOTSTRAP.split(',') },
  consumer: { groupId: 'copy' },
  subscribe: { fromBeginning: true },
}
const client = new ClientKafka(options)
client.subscribeToResponseOf('double')
await client.connect()

class Handlers {
  copy(id) {
    return lastValueFrom(client.emit('output', String(id)))
  }

  double({ n }) {
    return { n: 2 * n }
  }
}

class Application {
  name = 'copy'
}

// Node.js has no syntax for decorators.
const { prototype } = Handlers
EventPattern('input')(prototype, 'copy', Object.getOwnPropertyDescriptor(prototype, 'copy'))
MessagePattern('double')(prototype, 'double', Object.getOwnPropertyDescriptor(prototype, 'double'))
Controller()(Handlers)
Module({ controllers: [Handlers] })(Application)
const service = await NestFactory.createMicroservice(Application, {
  transport: Transport.KAFKA,
  options,
})
await service.listen()

for (let n = 1; ; n++) {
  const reply = await lastValueFrom(client.send('double', { n }).pipe(timeout(20_000))).catch(
    String,
  )
  process.stdout.write(reply.n === 2 * n ? 'correct reply\n' : `failed: ${JSON.stringify(reply)}\n`)
  await setTimeout(500)
}
