/**
 * Finds a field that a union would strip although another of its members declares it. Standard Schema does not describe
 * unions, so this reads the definitions of Zod and Valibot, which take the first member that fits.
 */

import { isPlainObject, opened, type Path } from "./json.js";

type Definition = Record<string, unknown>;
type Fits = (schema: unknown, form: unknown) => boolean;

/** A field that the schema strips. `isDeclared` is true if a later member of a union fits, and would keep it. */
interface Stripped {
  path: Path;
  isDeclared: boolean;
}

const isSchema = (value: unknown): value is Definition => Object(value) === value && "~standard" in (value as object);

const resolved = (value: unknown, form?: unknown): unknown =>
  (typeof value === "function" ? (value as (form: unknown) => unknown)(form) : value);

function accepts(schema: Definition, form: unknown): boolean {
  const result = (schema["~standard"] as { validate(form: unknown): { issues?: unknown } }).validate(form);
  return !result.issues;
}

/** `form` is the input that the schema has accepted. `fits` also restores the dates that another member would need. */
export function lostInUnion(schema: unknown, form: unknown, fits: Fits): Path | undefined {
  return stripped(schema, form, fits).find((field) => field.isDeclared)?.path;
}

function stripped(schema: unknown, form: unknown, fits: Fits): Stripped[] {
  if (!isSchema(schema) || typeof form !== "object" || form === null) return [];
  const definition = (schema.def ?? schema._def ?? schema) as Definition;
  const { options, left, right, innerType, wrapped, getter } = definition;
  if (Array.isArray(options)) {
    return definition.type === "intersect" ? inAll(options, form, fits) : inUnion(options, form, fits);
  }
  if (left && right) return inAll([left, right], form, fits);
  const inner = [innerType, wrapped, definition.in, definition.schema, resolved(getter, form)].find(isSchema);
  if (!inner) return inParts(definition, opened(form) as object, fits);
  // The input of Zod's `preprocess` has no shape, so its output stands for it.
  return stripped((inner.def as Definition | undefined)?.type === "transform" ? definition.out : inner, form, fits);
}

/** Returns a test for whether a field is outside of all these. */
const lacks = (fields: Stripped[]) => {
  const paths = new Set(fields.map(({ path }) => JSON.stringify(path)));
  return ({ path }: Stripped) => !path.some((_, index) => paths.has(JSON.stringify(path.slice(0, index + 1))));
};

/** An intersection strips only what all of its members strip. */
function inAll(members: unknown[], form: object, fits: Fits): Stripped[] {
  const lists = members.map((member) => stripped(member, form, fits));
  const keepers = lists.map(lacks);
  return lists.flat().filter((field) => !keepers.some((keeps) => keeps(field)));
}

function inUnion(members: unknown[], form: object, fits: Fits): Stripped[] {
  const index = members.findIndex((member) => isSchema(member) && accepts(member, form));
  const fields = stripped(members[index], form, fits);
  for (const member of fields.length > 0 ? members.slice(index + 1) : []) {
    const others = fits(member, form) ? stripped(member, form, fits) : fields;
    if (others.length >= fields.length && others.some(lacks(fields))) continue;
    for (const field of fields.filter(lacks(others))) field.isDeclared = true;
  }
  return fields;
}

function inParts(definition: Definition, form: object, fits: Fits): Stripped[] {
  const { items, element, item, type, valueType, value, rest, catchall, unknownKeys } = definition;
  const shape = resolved(definition.shape ?? definition.entries);
  const named = (isPlainObject(shape) ? shape : (items ?? {})) as Record<PropertyKey, unknown>;
  const other = [element, item, type, valueType, value, rest, catchall].find(isSchema);
  const strips = isPlainObject(shape) && (unknownKeys === "strip" || (type === "object" && !catchall));
  const parts: [PropertyKey, unknown][] = Array.isArray(form) ? [...form.entries()] : Object.entries(form);
  return parts.flatMap(([key, part]) => {
    const isNamed = Object.hasOwn(named, key);
    if (strips && !isNamed) return [{ path: [key], isDeclared: false }];
    return stripped(isNamed ? named[key] : other, part, fits).map((each) => ({ ...each, path: [key, ...each.path] }));
  });
}
