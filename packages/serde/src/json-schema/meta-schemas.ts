/** The specifications' own schemas, which any schema may refer to. They are data files of the ajv package. */
import draft6 from 'ajv/dist/refs/json-schema-draft-06.json' with { type: 'json' }
import draft7 from 'ajv/dist/refs/json-schema-draft-07.json' with { type: 'json' }
import draft2019 from 'ajv/dist/refs/json-schema-2019-09/schema.json' with { type: 'json' }
import applicator2019 from 'ajv/dist/refs/json-schema-2019-09/meta/applicator.json' with { type: 'json' }
import content2019 from 'ajv/dist/refs/json-schema-2019-09/meta/content.json' with { type: 'json' }
import core2019 from 'ajv/dist/refs/json-schema-2019-09/meta/core.json' with { type: 'json' }
import format2019 from 'ajv/dist/refs/json-schema-2019-09/meta/format.json' with { type: 'json' }
import meta2019 from 'ajv/dist/refs/json-schema-2019-09/meta/meta-data.json' with { type: 'json' }
import validation2019 from 'ajv/dist/refs/json-schema-2019-09/meta/validation.json' with { type: 'json' }
import draft2020 from 'ajv/dist/refs/json-schema-2020-12/schema.json' with { type: 'json' }
import applicator2020 from 'ajv/dist/refs/json-schema-2020-12/meta/applicator.json' with { type: 'json' }
import content2020 from 'ajv/dist/refs/json-schema-2020-12/meta/content.json' with { type: 'json' }
import core2020 from 'ajv/dist/refs/json-schema-2020-12/meta/core.json' with { type: 'json' }
import format2020 from 'ajv/dist/refs/json-schema-2020-12/meta/format-annotation.json' with { type: 'json' }
import meta2020 from 'ajv/dist/refs/json-schema-2020-12/meta/meta-data.json' with { type: 'json' }
import unevaluated2020 from 'ajv/dist/refs/json-schema-2020-12/meta/unevaluated.json' with { type: 'json' }
import validation2020 from 'ajv/dist/refs/json-schema-2020-12/meta/validation.json' with { type: 'json' }
import type { Json } from '../json.ts'

/** The package lacks draft 4. This is draft 6 with draft 4's spellings, and accepts a little more than the original. */
function deriveDraft4(): { $id: string } {
  const text = JSON.stringify(draft6)
    .replaceAll('draft-06', 'draft-04')
    .replaceAll('nonNegativeInteger', 'positiveInteger')
  const schema = JSON.parse(text) as { $id: string; properties: object }
  const flag = { type: 'boolean' }
  Object.assign(schema.properties, {
    id: { type: 'string' },
    exclusiveMinimum: flag,
    exclusiveMaximum: flag,
  })
  return schema
}

/** By URI without its scheme. */
export const META_SCHEMAS: ReadonlyMap<string, Json> = new Map(
  [
    deriveDraft4(),
    draft6,
    draft7,
    draft2019,
    applicator2019,
    content2019,
    core2019,
    format2019,
    meta2019,
    validation2019,
    draft2020,
    applicator2020,
    content2020,
    core2020,
    format2020,
    meta2020,
    unevaluated2020,
    validation2020,
  ].map((json) => [json.$id.replaceAll(/^https?:|#$/g, ''), json]),
)
