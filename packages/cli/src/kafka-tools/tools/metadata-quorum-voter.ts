import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { uuid, type Uuid } from '@samsa/base'
import type { NewVoter } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { readClientProperties } from '../connect-tool.ts'
import { illegalArgument } from '../java-exception.ts'
import { parseJavaNumber } from '../java-text.ts'

type Properties = ReadonlyMap<string, string>

/** Reads a controller's identity and listeners from its server.properties and its metadata directory. */
export async function readNewVoter(properties: Properties): Promise<NewVoter> {
  const idText = properties.get('node.id')
  if (idText === undefined) throw invalidFile('node.id not found in configuration file')
  const replicaId = parseJavaNumber(idText)
  if (replicaId === undefined) throw invalidFile(`node.id ${idText} is not a number`)
  if (replicaId < 0) throw invalidFile('node.id was negative in configuration file')
  if (properties.get('process.roles')?.includes('controller') !== true) {
    throw invalidFile("process.roles did not contain 'controller' in configuration file")
  }
  const directoryId = await readDirectoryId(properties)
  return { replicaId, directoryId, listeners: findControllerListeners(properties) }
}

function invalidFile(problem: string): CommandError {
  return new CommandError(`${problem}. Is this a valid controller configuration file?`)
}

async function readDirectoryId(properties: Properties): Promise<Uuid> {
  const directory =
    properties.get('metadata.log.dir') ?? properties.get('log.dirs')?.trim().split(',')[0]
  if (directory === undefined) throw invalidFile('Neither metadata.log.dir nor log.dirs were found')
  const path = join(directory, 'meta.properties')
  if (!existsSync(path)) throw new CommandError(`Unable to read meta.properties from ${directory}`)
  const id = (await readClientProperties(path)).get('directory.id')
  if (id === undefined) throw new CommandError(`No directory id found in ${directory}`)
  return uuid(id)
}

function findControllerListeners(properties: Properties): NewVoter['listeners'] {
  const listeners = ['listeners', 'advertised.listeners']
    .flatMap((key) => properties.get(key)?.split(',') ?? [])
    .map((text) => text.trim())
    .filter((text) => text !== '')
    .map(parseListener)
  const names = properties.get('controller.listener.names')
  if (names === undefined) throw invalidFile('controller.listener.names was not found')
  return [...new Set(names.toUpperCase().split(','))].map((name) => {
    const listener = listeners.findLast((it) => it.name === name.trim())
    if (listener !== undefined) return listener
    throw new CommandError(`Cannot find information about controller listener name: ${name}`)
  })
}

function parseListener(text: string): NewVoter['listeners'][number] {
  const [, name, host, port] = /^(.+):\/\/\[?([\w%.:-]*)\]?:(\d+)$/.exec(text) ?? []
  if (name === undefined) throw illegalArgument(`Unable to parse ${text} to a broker endpoint`)
  return { name: name.toUpperCase(), host: host || 'localhost', port: Number(port) }
}
