/**
 * The `.proto` files that a schema may import without a reference, because Confluent's serializers never register
 * them. They have names, numbers and types only. The schema registry accepts the same files.
 */

/** Expands `'type name, type name = 5'` into fields. A field without a number follows the one before it. */
function fields(list: string, label: string = ''): string {
  let number = 0
  const statements = list.split(/,\s+/).map((field) => {
    const [declaration = '', given] = field.trim().split(' = ')
    number = given === undefined ? number + 1 : Number(given)
    return `${/^(?:repeated|required) /.test(declaration) ? '' : label}${declaration} = ${number};`
  })
  return statements.join(' ')
}

const message = (name: string, list: string, rest: string = ''): string =>
  `message ${name} { ${fields(list)} ${rest} }`
const message2 = (name: string, list: string, rest: string = ''): string =>
  `message ${name} { ${fields(list, 'optional ')} ${rest} }`
const options = (name: string, list: string, rest: string = ''): string =>
  message2(
    `${name}Options`,
    `${list}, repeated UninterpretedOption uninterpreted_option = 999`,
    `${rest} extensions 990 to 998, 1000 to max;`,
  )

/** Declares an enum whose values count up from `first`. */
function sequence(name: string, values: string, prefix: string = '', first: number = 0): string {
  return `enum ${name} { ${values
    .split(/\s+/)
    .map((value, index) => `${prefix}${value} = ${first + index};`)
    .join(' ')} }`
}

/** Declares a proto3 file whose package is its folder. */
function file(path: string, body: string, ...imports: string[]): [string, string] {
  const name = path.slice(0, path.lastIndexOf('/')).replaceAll('/', '.')
  const head = imports.map((each) => `import "google/protobuf/${each}.proto";`).join(' ')
  return [`${path}.proto`, `syntax = "proto3"; package ${name}; ${head} ${body}`]
}

/** Declares the features that editions have for one language's generated code. */
function features(language: string, number: number, list: string, rest: string): [string, string] {
  const name = language.toLowerCase()
  return [
    `google/protobuf/${name}_features.proto`,
    `syntax = "proto2"; package pb; import "google/protobuf/descriptor.proto";
    extend google.protobuf.FeatureSet { optional ${language}Features ${name} = ${number}; }
    ${message2(`${language}Features`, list, rest)}`,
  ]
}

const TYPES =
  'DOUBLE FLOAT INT64 UINT64 INT32 FIXED64 FIXED32 BOOL STRING GROUP MESSAGE BYTES UINT32 ENUM SFIXED32 SFIXED64 SINT32 SINT64'

const PATH = 'repeated int32 path = 1 [packed = true];'

const DESCRIPTOR = [
  'syntax = "proto2"; package google.protobuf;',
  options(
    'File',
    `string java_package, string java_outer_classname = 8, OptimizeMode optimize_for, bool java_multiple_files,
    string go_package, bool cc_generic_services = 16, bool java_generic_services, bool py_generic_services,
    bool java_generate_equals_and_hash = 20, bool deprecated = 23, bool java_string_check_utf8 = 27, bool cc_enable_arenas = 31,
    string objc_class_prefix = 36, string csharp_namespace, string swift_prefix = 39, string php_class_prefix, string php_namespace,
    string php_metadata_namespace = 44, string ruby_package, FeatureSet features = 50`,
    sequence('OptimizeMode', 'SPEED CODE_SIZE LITE_RUNTIME', '', 1),
  ),
  options(
    'Message',
    `bool message_set_wire_format, bool no_standard_descriptor_accessor, bool deprecated, bool map_entry = 7,
    bool deprecated_legacy_json_field_conflicts = 11, FeatureSet features`,
  ),
  options(
    'Field',
    `CType ctype, bool packed, bool deprecated, bool lazy = 5, JSType jstype, bool weak = 10, bool unverified_lazy = 15,
    bool debug_redact, OptionRetention retention, repeated OptionTargetType targets = 19, repeated EditionDefault edition_defaults,
    FeatureSet features, FeatureSupport feature_support`,
    message2('EditionDefault', 'string value = 2, Edition edition') +
      message2(
        'FeatureSupport',
        'Edition edition_introduced, Edition edition_deprecated, string deprecation_warning, Edition edition_removed, string removal_error',
      ) +
      sequence('CType', 'STRING CORD STRING_PIECE') +
      sequence('JSType', 'NORMAL STRING NUMBER', 'JS_') +
      sequence('OptionRetention', 'UNKNOWN RUNTIME SOURCE', 'RETENTION_') +
      sequence(
        'OptionTargetType',
        'UNKNOWN FILE EXTENSION_RANGE MESSAGE FIELD ONEOF ENUM ENUM_ENTRY SERVICE METHOD',
        'TARGET_TYPE_',
      ),
  ),
  options('Oneof', 'FeatureSet features'),
  options(
    'Enum',
    'bool allow_alias = 2, bool deprecated, bool deprecated_legacy_json_field_conflicts = 6, FeatureSet features',
  ),
  options(
    'EnumValue',
    'bool deprecated, FeatureSet features, bool debug_redact, FieldOptions.FeatureSupport feature_support',
  ),
  options('Service', 'bool deprecated = 33, FeatureSet features'),
  options(
    'Method',
    'bool deprecated = 33, IdempotencyLevel idempotency_level, FeatureSet features',
    sequence('IdempotencyLevel', 'IDEMPOTENCY_UNKNOWN NO_SIDE_EFFECTS IDEMPOTENT'),
  ),
  options(
    'ExtensionRange',
    'repeated Declaration declaration = 2, VerificationState verification, FeatureSet features = 50',
    message2(
      'Declaration',
      'int32 number, string full_name, string type, bool reserved = 5, bool repeated',
    ) + sequence('VerificationState', 'DECLARATION UNVERIFIED'),
  ),
  message2(
    'FeatureSet',
    `FieldPresence field_presence, EnumType enum_type, RepeatedFieldEncoding repeated_field_encoding,
    Utf8Validation utf8_validation, MessageEncoding message_encoding, JsonFormat json_format, EnforceNamingStyle enforce_naming_style,
    VisibilityFeature.DefaultSymbolVisibility default_symbol_visibility`,
    [
      sequence('FieldPresence', 'FIELD_PRESENCE_UNKNOWN EXPLICIT IMPLICIT LEGACY_REQUIRED'),
      sequence('EnumType', 'ENUM_TYPE_UNKNOWN OPEN CLOSED'),
      sequence('RepeatedFieldEncoding', 'REPEATED_FIELD_ENCODING_UNKNOWN PACKED EXPANDED'),
      'enum Utf8Validation { UTF8_VALIDATION_UNKNOWN = 0; VERIFY = 2; NONE = 3; }',
      sequence('MessageEncoding', 'MESSAGE_ENCODING_UNKNOWN LENGTH_PREFIXED DELIMITED'),
      sequence('JsonFormat', 'JSON_FORMAT_UNKNOWN ALLOW LEGACY_BEST_EFFORT'),
      sequence(
        'EnforceNamingStyle',
        'ENFORCE_NAMING_STYLE_UNKNOWN STYLE2024 STYLE_LEGACY STYLE2026',
      ),
      `message VisibilityFeature { ${sequence('DefaultSymbolVisibility', 'DEFAULT_SYMBOL_VISIBILITY_UNKNOWN EXPORT_ALL EXPORT_TOP_LEVEL LOCAL_ALL STRICT')} }`,
      'extensions 1000 to 10000;',
    ].join(' '),
  ),
  `enum Edition { EDITION_UNKNOWN = 0; EDITION_LEGACY = 900; EDITION_PROTO2 = 998; EDITION_PROTO3 = 999; EDITION_2023 = 1000;
    EDITION_2024 = 1001; EDITION_2026 = 1002; EDITION_UNSTABLE = 9999; EDITION_MAX = 2147483647;
    ${[1, 2, 99_997, 99_998, 99_999].map((number) => `EDITION_${number}_TEST_ONLY = ${number};`).join(' ')} }`,
  message2('FileDescriptorSet', 'repeated FileDescriptorProto file', 'extensions 536000000;'),
  message2(
    'FileDescriptorProto',
    `string name, string package, repeated string dependency, repeated DescriptorProto message_type,
    repeated EnumDescriptorProto enum_type, repeated ServiceDescriptorProto service, repeated FieldDescriptorProto extension,
    FileOptions options, SourceCodeInfo source_code_info, repeated int32 public_dependency, repeated int32 weak_dependency,
    string syntax, Edition edition = 14, repeated string option_dependency`,
  ),
  message2(
    'DescriptorProto',
    `string name, repeated FieldDescriptorProto field, repeated DescriptorProto nested_type,
    repeated EnumDescriptorProto enum_type, repeated ExtensionRange extension_range, repeated FieldDescriptorProto extension,
    MessageOptions options, repeated OneofDescriptorProto oneof_decl, repeated ReservedRange reserved_range, repeated string reserved_name,
    SymbolVisibility visibility`,
    message2('ExtensionRange', 'int32 start, int32 end, ExtensionRangeOptions options') +
      message2('ReservedRange', 'int32 start, int32 end'),
  ),
  message2(
    'FieldDescriptorProto',
    `string name, string extendee, int32 number, Label label, Type type, string type_name,
    string default_value, FieldOptions options, int32 oneof_index, string json_name, bool proto3_optional = 17`,
    sequence('Type', TYPES, 'TYPE_', 1) +
      sequence('Label', 'OPTIONAL REQUIRED REPEATED', 'LABEL_', 1),
  ),
  message2('OneofDescriptorProto', 'string name, OneofOptions options'),
  message2(
    'EnumDescriptorProto',
    `string name, repeated EnumValueDescriptorProto value, EnumOptions options,
    repeated EnumReservedRange reserved_range, repeated string reserved_name, SymbolVisibility visibility`,
    message2('EnumReservedRange', 'int32 start, int32 end'),
  ),
  message2('EnumValueDescriptorProto', 'string name, int32 number, EnumValueOptions options'),
  message2(
    'ServiceDescriptorProto',
    'string name, repeated MethodDescriptorProto method, ServiceOptions options',
  ),
  message2(
    'MethodDescriptorProto',
    'string name, string input_type, string output_type, MethodOptions options, bool client_streaming, bool server_streaming',
  ),
  sequence('SymbolVisibility', 'UNSET LOCAL EXPORT', 'VISIBILITY_'),
  message2(
    'UninterpretedOption',
    `repeated NamePart name = 2, string identifier_value, uint64 positive_int_value, int64 negative_int_value,
    double double_value, bytes string_value, string aggregate_value`,
    message2('NamePart', 'required string name_part, required bool is_extension'),
  ),
  message2(
    'FeatureSetDefaults',
    'repeated FeatureSetEditionDefault defaults, Edition minimum_edition = 4, Edition maximum_edition',
    message2(
      'FeatureSetEditionDefault',
      'Edition edition = 3, FeatureSet overridable_features, FeatureSet fixed_features',
    ),
  ),
  message2(
    'SourceCodeInfo',
    'repeated Location location',
    `extensions 536000000; ${message2('Location', 'string leading_comments = 3, string trailing_comments, repeated string leading_detached_comments = 6', `${PATH} repeated int32 span = 2 [packed = true];`)}`,
  ),
  message2(
    'GeneratedCodeInfo',
    'repeated Annotation annotation',
    message2(
      'Annotation',
      'string source_file = 2, int32 begin, int32 end, Semantic semantic',
      PATH + sequence('Semantic', 'NONE SET ALIAS'),
    ),
  ),
].join('\n')

export const KNOWN_FILES: ReadonlyMap<string, string> = new Map([
  ['google/protobuf/descriptor.proto', DESCRIPTOR],
  features(
    'Cpp',
    1000,
    'bool legacy_closed_enum, StringType string_type, bool enum_name_uses_string_view, RepeatedType repeated_type',
    sequence('StringType', 'STRING_TYPE_UNKNOWN VIEW CORD STRING') +
      sequence('RepeatedType', 'REPEATED_TYPE_UNKNOWN LEGACY PROXY'),
  ),
  features(
    'Java',
    1001,
    `bool legacy_closed_enum, Utf8Validation utf8_validation, bool large_enum, bool use_old_outer_classname_default,
    NestInFileClassFeature.NestInFileClass nest_in_file_class`,
    sequence('Utf8Validation', 'UTF8_VALIDATION_UNKNOWN DEFAULT VERIFY') +
      `message NestInFileClassFeature { ${sequence('NestInFileClass', 'NEST_IN_FILE_CLASS_UNKNOWN NO YES LEGACY')} }`,
  ),
  features(
    'Go',
    1002,
    `bool legacy_unmarshal_json_enum, APILevel api_level, StripEnumPrefix strip_enum_prefix,
    OptimizeModeFeature.OptimizeMode optimize_mode`,
    sequence('APILevel', 'LEVEL_UNSPECIFIED OPEN HYBRID OPAQUE', 'API_') +
      sequence('StripEnumPrefix', 'UNSPECIFIED KEEP GENERATE_BOTH STRIP', 'STRIP_ENUM_PREFIX_') +
      `message OptimizeModeFeature { ${sequence('OptimizeMode', 'OPTIMIZE_MODE_UNSPECIFIED SPEED CODE_SIZE')} }`,
  ),
  file('google/protobuf/any', message('Any', 'string type_url, bytes value')),
  file(
    'google/protobuf/api',
    message(
      'Api',
      `string name, repeated Method methods, repeated Option options, string version, SourceContext source_context,
      repeated Mixin mixins, Syntax syntax, string edition`,
    ) +
      message(
        'Method',
        `string name, string request_type_url, bool request_streaming, string response_type_url, bool response_streaming,
      repeated Option options, Syntax syntax, string edition`,
      ) +
      message('Mixin', 'string name, string root'),
    'source_context',
    'type',
  ),
  file('google/protobuf/duration', message('Duration', 'int64 seconds, int32 nanos')),
  file('google/protobuf/empty', 'message Empty {}'),
  file('google/protobuf/field_mask', message('FieldMask', 'repeated string paths')),
  file('google/protobuf/source_context', message('SourceContext', 'string file_name')),
  file(
    'google/protobuf/struct',
    message('Struct', 'map<string,Value> fields') +
      `message Value { oneof kind { ${fields('NullValue null_value, double number_value, string string_value, bool bool_value, Struct struct_value, ListValue list_value')} } }` +
      message('ListValue', 'repeated Value values') +
      sequence('NullValue', 'NULL_VALUE'),
  ),
  file('google/protobuf/timestamp', message('Timestamp', 'int64 seconds, int32 nanos')),
  file(
    'google/protobuf/type',
    message(
      'Type',
      `string name, repeated Field fields, repeated string oneofs, repeated Option options, SourceContext source_context,
      Syntax syntax, string edition`,
    ) +
      message(
        'Field',
        `Kind kind, Cardinality cardinality, int32 number, string name, string type_url = 6, int32 oneof_index, bool packed,
      repeated Option options, string json_name, string default_value`,
        sequence('Kind', `UNKNOWN ${TYPES}`, 'TYPE_') +
          sequence('Cardinality', 'UNKNOWN OPTIONAL REQUIRED REPEATED', 'CARDINALITY_'),
      ) +
      message(
        'Enum',
        'string name, repeated EnumValue enumvalue, repeated Option options, SourceContext source_context, Syntax syntax, string edition',
      ) +
      message('EnumValue', 'string name, int32 number, repeated Option options') +
      message('Option', 'string name, Any value') +
      sequence('Syntax', 'PROTO2 PROTO3 EDITIONS', 'SYNTAX_'),
    'any',
    'source_context',
  ),
  file(
    'google/protobuf/wrappers',
    'Double Float Int64 UInt64 Int32 UInt32 Bool String Bytes'.replaceAll(/\w+/g, (name) =>
      message(`${name}Value`, `${name.toLowerCase()} value`),
    ),
  ),
  file(
    'google/type/calendar_period',
    sequence(
      'CalendarPeriod',
      'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
    ),
  ),
  file(
    'google/type/color',
    message('Color', 'float red, float green, float blue, google.protobuf.FloatValue alpha'),
    'wrappers',
  ),
  file('google/type/date', message('Date', 'int32 year, int32 month, int32 day')),
  file(
    'google/type/datetime',
    message(
      'DateTime',
      'int32 year, int32 month, int32 day, int32 hours, int32 minutes, int32 seconds, int32 nanos',
      `oneof time_offset { ${fields('google.protobuf.Duration utc_offset = 8, TimeZone time_zone')} }`,
    ) + message('TimeZone', 'string id, string version'),
    'duration',
  ),
  file(
    'google/type/dayofweek',
    sequence(
      'DayOfWeek',
      'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
    ),
  ),
  file('google/type/decimal', message('Decimal', 'string value')),
  file(
    'google/type/expr',
    message('Expr', 'string expression, string title, string description, string location'),
  ),
  file('google/type/fraction', message('Fraction', 'int64 numerator, int64 denominator')),
  file(
    'google/type/interval',
    message('Interval', 'google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time'),
    'timestamp',
  ),
  file('google/type/latlng', message('LatLng', 'double latitude, double longitude')),
  file('google/type/localized_text', message('LocalizedText', 'string text, string language_code')),
  file('google/type/money', message('Money', 'string currency_code, int64 units, int32 nanos')),
  file(
    'google/type/month',
    sequence(
      'Month',
      'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
    ),
  ),
  file(
    'google/type/phone_number',
    `message PhoneNumber { ${message('ShortCode', 'string region_code, string number')}
      oneof kind { ${fields('string e164_number, ShortCode short_code')} } string extension = 3; }`,
  ),
  file(
    'google/type/postal_address',
    message(
      'PostalAddress',
      `int32 revision, string region_code, string language_code, string postal_code,
    string sorting_code, string administrative_area, string locality, string sublocality, repeated string address_lines,
    repeated string recipients, string organization`,
    ),
  ),
  file('google/type/quaternion', message('Quaternion', 'double x, double y, double z, double w')),
  file(
    'google/type/timeofday',
    message('TimeOfDay', 'int32 hours, int32 minutes, int32 seconds, int32 nanos'),
  ),
  file(
    'confluent/meta',
    message(
      'Meta',
      'string doc, map<string,string> params, repeated string tags, repeated Rule rules',
    ) +
      message('Rule', 'string name, string doc, string expr, string sql') +
      Object.entries({
        File: 'file',
        Message: 'message',
        Field: 'field',
        Enum: 'enum',
        EnumValue: 'enum_value',
      })
        .map(
          ([owner, name]) => `extend google.protobuf.${owner}Options { Meta ${name}_meta = 1088; }`,
        )
        .join(' '),
    'descriptor',
  ),
  file('confluent/type/decimal', message('Decimal', 'bytes value, uint32 precision, int32 scale')),
  file('confluent/type/variant', message('Variant', 'bytes metadata, bytes value')),
  // Older releases of Confluent's Python and Go clients import the decimal type by this path.
  [
    'confluent/types/decimal.proto',
    'syntax = "proto3"; import public "confluent/type/decimal.proto";',
  ],
])
