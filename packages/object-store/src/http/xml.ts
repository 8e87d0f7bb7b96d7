/** Enough XML for the responses of S3, STS and Azure, whose elements of interest have no attributes. */
import { type FailedRequest, rejectIncomplete } from './errors.ts'

const ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
}

/** Returns the text of the first element with this name. */
export function readXmlElement(xml: string, name: string): string | undefined {
  return new RegExp(`<${name}>([^<]*)</${name}>`)
    .exec(xml)?.[1]
    ?.replaceAll(
      /&(?:#(\d{1,6}|x[\dA-Fa-f]{1,5})|(amp|lt|gt|quot|apos));/g,
      (_, code, entity: string) =>
        code === undefined ? ENTITIES[entity]! : String.fromCodePoint(Number(`0${code}`)),
    )
}

/** Like `readXmlElement`, for an element that this piece of a response must have. */
export function requireXmlElement(response: FailedRequest, xml: string, name: string): string {
  return readXmlElement(xml, name) || rejectIncomplete(response, name)
}

/** Whether the element is there up to its end. It may have attributes. */
export function hasXmlElement(xml: string, name: string): boolean {
  return new RegExp(`</${name}>|<${name}[^<>]*/>`).test(xml)
}

/** Returns the content of each element with this name. */
export function readXmlElements(xml: string, name: string): string[] {
  return xml
    .split(`<${name}>`)
    .slice(1)
    .map((rest) => rest.split(`</${name}>`, 1)[0]!)
}

export function xmlElement(name: string, text: string | number): string {
  const escaped = String(text).replaceAll(/[&<>\r\n]/g, (one) => `&#${one.charCodeAt(0)};`)
  return `<${name}>${escaped}</${name}>`
}
