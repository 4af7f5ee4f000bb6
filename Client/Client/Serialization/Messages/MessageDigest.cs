using System.Text.Json;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Hashes the declaration of a type and the members of its messages, so that another build can recognize a retry.</summary>
internal sealed class MessageDigest
{
    private readonly Shape _root;
    private readonly ulong _rootId;

    public MessageDigest(Shape root)
    {
        _root = root;
        _rootId = JsonDigest.Hash(Layout.Slot.Describe(root));
        var all = root.InMessages();
        Schema = TypeReview.SchemaOf(all, static shape =>
            from one in shape.Members
            where one.Role != MemberRole.Transient
            select (one.Name, one.StoredType)
        );

        // Release 0.9 has counted a private field without sending it. Once that has [JsonInclude], a retry has other JSON than its first
        // attempt. With the same schema, it would be a conflict.
        Schema += (ulong)all.Sum(static shape => shape.Members.Count(MayHaveBeenPrivate));
        Flags = EnumNames.Describe(EnumNames.Among(all, areFlags: true)) is [_, ..] flags ? JsonDigest.Hash(flags) : 0;
        // Release 0.9 has also written some members that the attribute of their class skips.
        Format = _rootId + (ulong)all.Sum(static shape => shape.Members.Count(static one => one.IsOneWay != one.WasOneWay));

        // It has written neither the name of a subclass nor that of a set's comparer before a remedy gave them one.
        Format += (ulong)all.Sum(static shape => shape.Sent.Count(one => MayNameComparer(shape.Of(one.Type))) + CountNamed(shape));
        foreach (var slot in all.Where(static one => one.Kind == ShapeKind.Object).SelectMany(static one => one.Layout.Slots))
        {
            Schema += slot.Initial is null ? 0 : slot.Id;
            Format = JsonDigest.Mix(Format) + slot.Id;
        }
    }

    /// <summary>Changes with the names, types and initial values of the members.</summary>
    public ulong Schema { get; }

    /// <summary>Changes with the numbers of the flags, which <see cref="Schema"/> leaves out; zero if there are none.</summary>
    public ulong Flags { get; }

    /// <summary>Changes with anything in the declarations that changes the bytes of a message, such as the order of its members.</summary>
    public ulong Format { get; }

    /// <param name="summary">Receives the members that a consumer reads.</param>
    /// <param name="json">A message that this build has written.</param>
    /// <param name="queue">Its queue.</param>
    /// <param name="place">Its position in the request.</param>
    public void AddTo(ref RequestSummary summary, ReadOnlySpan<byte> json, string queue, int place)
    {
        var reader = Layout.Open(json);
        Add(ref summary, ref reader, _root, _rootId + JsonDigest.Hash(queue), (ulong)place);
    }

    private static bool MayNameComparer(Shape type) =>
        type.Kind == ShapeKind.Collection && Comparers.CanHave(type) && type.Item.Type == typeof(string);

    private static int CountNamed(Shape shape) =>
        shape.Info?.PolymorphismOptions?.DerivedTypes.Count(static one => one.TypeDiscriminator is not null) ?? 0;

    /// <summary>A property that a subclass hides has had a name like <c>Base.Size</c>.</summary>
    private static bool MayHaveBeenPrivate(Member member) =>
        member.IsIncluded || (member.Property is not null && member.Name.EndsWith($".{member.SourceName}", StringComparison.Ordinal));

    private static void Add(ref RequestSummary summary, ref Utf8JsonReader reader, Shape? shape, ulong id, ulong place)
    {
        id = JsonDigest.Mix(id);
        place = JsonDigest.Mix(place + 1);
        if (shape is { IsUnion: true } && shape.Cases.Find(reader) is var held && held != shape)
        {
            // The case counts as a subclass does.
            var name = JsonDigest.Hash(held.Name);
            summary.Add((ushort)id, (ushort)JsonDigest.Mix(place + name));
            Add(ref summary, ref reader, held, id + name, place);
            return;
        }

        switch (reader.TokenType, shape?.Kind)
        {
            case (JsonTokenType.StartObject, ShapeKind.Object):
                var actual = shape!.Layout.ReadType(ref reader);
                if (actual != shape)
                {
                    var subclass = JsonDigest.Hash(reader.ValueSpan);
                    summary.Add((ushort)id, (ushort)JsonDigest.Mix(place + subclass));
                    id += subclass;
                }

                AddMembers(ref summary, ref reader, actual.Layout, id, place);
                break;
            case (JsonTokenType.StartObject, ShapeKind.Dictionary) or (JsonTokenType.StartArray, ShapeKind.Collection):
                var count = 0UL;
                while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
                {
                    var key = count++;
                    if (reader.TokenType == JsonTokenType.PropertyName)
                    {
                        key = JsonDigest.Hash(reader.ValueSpan);
                        reader.Read();
                    }

                    Add(ref summary, ref reader, shape!.Item, id, place + key);
                }

                summary.Add((ushort)id, (ushort)JsonDigest.Mix(place + count));
                break;
            default:
                summary.Add((ushort)id, (ushort)JsonDigest.Mix(place + JsonDigest.OfValue(ref reader)));
                break;
        }
    }

    private static void AddMembers(ref RequestSummary summary, ref Utf8JsonReader reader, Layout layout, ulong id, ulong place)
    {
        var found = -1;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            found = layout.Find(ref reader, found + 1);
            reader.Read();
            if (found >= 0 && layout.Slots[found] is { IsRead: true } slot)
            {
                Add(ref summary, ref reader, slot.Value, id + slot.Id, place);
            }
            else
            {
                reader.Skip();
            }
        }
    }
}
