export type Property = readonly [key: string, value: string]

/** Serializes properties with minimal escaping, so that addresses stay readable in a ConfigMap. */
export function propertiesText(properties: Iterable<Property>): string {
  const line = ([key, value]: Property): string =>
    `${key.replaceAll(/[^\w.-]/g, escaped)}=${value.replaceAll(/^ |\\|[^ -~]/g, escaped)}\n`
  return Array.from(properties, line).join('')
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}
