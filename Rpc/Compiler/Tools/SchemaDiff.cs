using Wetware.Capnp;
using Wetware.Compiler.Model;

namespace Wetware.Compiler.Tools;

/// <summary>Finds the changes that break old messages or old peers (the language reference, "Evolving Your Protocol").</summary>
internal sealed class SchemaDiff(SchemaRequest older, SchemaRequest newer)
{
    private readonly List<string> _changes = [];
    private readonly Queue<(ulong Old, ulong New)> _waiting = [];

    /// <summary>Returns one line for each incompatible change in the requested files, and in the types that they use.</summary>
    public IReadOnlyList<string> Compare()
    {
        foreach (var (was, now) in older.Files.Zip(newer.Files))
        {
            Match(older.Nodes[was.Id], newer.Nodes[now.Id]);
        }

        var seen = new HashSet<(ulong, ulong)>();
        while (_waiting.TryDequeue(out var pair))
        {
            if (seen.Add(pair))
            {
                Compare(older.Nodes[pair.Old], newer.Nodes[pair.New]);
            }
        }

        return [.. _changes.Distinct()];
    }

    private void Report(bool found, string where, string what)
    {
        if (found)
        {
            _changes.Add($"{where}: {what}");
        }
    }

    private void Match(SchemaNode oldScope, SchemaNode? newScope)
    {
        foreach (
            var was in oldScope
                .Nested.Select(nested => older.Nodes[nested.Id])
                .Where(node => node.Kind is not (NodeKind.Const or NodeKind.Annotation))
        )
        {
            var now = newer.Nodes.GetValueOrDefault(was.Id)
                ?? newer.Nodes.GetValueOrDefault(newScope?.Nested.FirstOrDefault(nested => nested.Name == was.Name)?.Id ?? 0);
            Report(now is null, was.LocalName, $"was removed; if it was renamed or moved, give it its old id @0x{was.Id:x}");
            if (now is not null)
            {
                Report(now.Id != was.Id, was.LocalName, $"its id changed from @0x{was.Id:x} to @0x{now.Id:x}");
                _waiting.Enqueue((was.Id, now.Id));
            }

            Match(was, now);
        }
    }

    private void Compare(SchemaNode was, SchemaNode now)
    {
        var name = was.LocalName;
        Report(was.Kind != now.Kind, name, $"changed from {was.Kind} to {now.Kind}".ToLowerInvariant());
        if (was.Kind != now.Kind)
        {
            return;
        }

        var (oldSlots, newSlots) = (Slots(older, was), Slots(newer, now));
        Numbers(name, [.. was.Enumerants.Select(e => e.Name)], [.. now.Enumerants.Select(e => e.Name)]);
        Numbers(name, [.. was.Methods.Select(m => m.Name)], [.. now.Methods.Select(m => m.Name)]);
        Numbers(name, [.. oldSlots.Select(s => s.Name)], [.. newSlots.Select(s => s.Name)]);
        foreach (var (oldMethod, newMethod) in was.Methods.Zip(now.Methods))
        {
            Report(
                !Fits(oldMethod.Params, newMethod.Params) || !Fits(oldMethod.Results, newMethod.Results),
                $"{name}.{oldMethod.Name}",
                "its type arguments changed"
            );
        }

        foreach (var above in was.Superclasses)
        {
            Report(!Extends(now, above.Type), name, $"no longer extends {Describe(older, above.Type)}");
        }

        foreach (var (oldSlot, newSlot) in oldSlots.Zip(newSlots))
        {
            // A field can move into a new union as its first member, if no other old field moves into the same union.
            var tags = newSlot.Tags.Where(tag => tag.Value != 0 || oldSlot.Tags.Contains(tag));
            Report(!tags.SequenceEqual(oldSlot.Tags), $"{name}.{oldSlot.Name}", "moved into or out of a union, or its tag changed");
            Compare($"{name}.{oldSlot.Name}", oldSlot.Field, newSlot.Field);
        }
    }

    private void Compare(string name, SchemaField was, SchemaField now)
    {
        var fits = Fits(was.Type, now.Type);
        Report(!fits, name, $"its type changed from {Describe(older, was.Type)} to {Describe(newer, now.Type)}");
        Report(fits && was.Offset != now.Offset, name, $"its offset changed from {was.Offset} to {now.Offset}");
        Report(fits && !SameValue(was.Default, now.Default), name, "its default changed");
    }

    private void Numbers(string scope, string[] was, string[] now)
    {
        foreach (var (ordinal, name) in was.Index())
        {
            var found = Array.IndexOf(now, name);
            Report(found >= 0 && found != ordinal, $"{scope}.{name}", $"its ordinal changed from @{ordinal} to @{found}");
            Report(
                found < 0 && (ordinal >= now.Length || was.Contains(now[ordinal])),
                $"{scope}.{name}",
                $"was removed; keep @{ordinal}, under any name"
            );
        }
    }

    private bool Extends(SchemaNode node, SchemaType above)
    {
        var (seen, waiting) = (new HashSet<ulong>(), new Queue<SchemaSuperclass>(node.Superclasses));
        while (waiting.TryDequeue(out var own))
        {
            if (Fits(above, own.Type))
            {
                return true;
            }

            foreach (var next in seen.Add(own.Id) ? newer.Nodes[own.Id].Superclasses : [])
            {
                waiting.Enqueue(next);
            }
        }

        return false;
    }

    private bool Fits(SchemaType was, SchemaType now)
    {
        if (was.Kind != now.Kind)
        {
            return was.IsPointer && now is { Kind: TypeKind.AnyPointer, Any: AnyKind.Anything or AnyKind.Parameter };
        }

        if (was.Element is { } element)
        {
            // A list of any type except Bool can become a list of structs whose first field has that type.
            return now.Element!.Kind == TypeKind.Struct && element.Kind is not (TypeKind.Struct or TypeKind.Bool)
                ? Slots(newer, newer.Nodes[now.Element.TypeId]) is [{ Field: { Default.IsZero: true } first }, ..]
                    && Fits(element, first.Type)
                : Fits(element, now.Element);
        }

        if (was.TypeId == 0)
        {
            return now.Any == AnyKind.Anything
                || (now.IsParameter && !was.IsParameter)
                || (was.Any, was.ParameterIndex) == (now.Any, now.ParameterIndex);
        }

        if (was.Kind == TypeKind.Interface && was.TypeId != now.TypeId)
        {
            return false;
        }

        _waiting.Enqueue((was.TypeId, now.TypeId));

        // If a field's type has become a type parameter, the argument for that parameter must be compatible with the old type.
        return was.Arguments.Zip(now.Arguments).All(pair => Fits(pair.First, pair.Second))
            && Slots(older, older.Nodes[was.TypeId])
                .Zip(Slots(newer, newer.Nodes[now.TypeId]), (a, b) => (Old: a.Field.Type, New: b.Field.Type))
                .Where(pair => pair.New.IsParameter && pair.Old.Kind != TypeKind.AnyPointer)
                .All(pair => Fits(pair.Old, now.Brand.Substitute(pair.New)));
    }

    private static string Describe(SchemaRequest schema, SchemaType type) => type.Describe(id => schema.Nodes[id].LocalName);

    private static bool SameValue(SchemaValue was, SchemaValue now) =>
        (was.IsZero && now.IsZero) || (was.Bits == now.Bits && CanonicalForm(was).SequenceEqual(CanonicalForm(now)));

    private static byte[] CanonicalForm(SchemaValue value)
    {
        using var message = new MessageBuilder();
        var holder = message.Root.InitStruct(new(0, 1));
        value.WriteTo(holder.GetPointer(0));
        return Canonical.Encode(holder.AsReader());
    }

    // The fields of a struct and its groups, by ordinal.
    private static Slot[] Slots(SchemaRequest schema, SchemaNode node) =>
        [
            .. from field in node.Fields
            from inner in field.IsGroup ? Slots(schema, schema.Nodes[field.GroupId]) : [new Slot("", field, [])]
            orderby inner.Field.Ordinal
            select new Slot(
                $"{field.Name}.{inner.Name}".TrimEnd('.'),
                inner.Field,
                field.InUnion ? [(node.DiscriminantOffset, field.Discriminant), .. inner.Tags] : inner.Tags
            ),
        ];

    /// <summary>A field, with the tag of each enclosing union: the tag's offset, and the value that selects the field.</summary>
    private sealed record Slot(string Name, SchemaField Field, (uint Offset, ushort Value)[] Tags);
}
