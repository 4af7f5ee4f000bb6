using System.Text;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>The properties of an object in the order in which a message has them, for a walk over its JSON without allocations.</summary>
internal sealed class Layout(Shape shape)
{
    private readonly byte[] _discriminator = Encoding.UTF8.GetBytes(shape.Subclasses.Discriminator);
    private readonly (byte[] Name, Shape Shape)[] _subclasses = Array.ConvertAll(shape.Derived, one =>
        (Encoding.UTF8.GetBytes($"{one.TypeDiscriminator}"), shape.Of(one.DerivedType))
    );

    public Slot[] Slots { get; } = [.. shape.Members.Where(static one => one.Property is not null).Select(one => new Slot(shape, one))];

    /// <summary>Whether the application has said what happens to an unknown member.</summary>
    public bool HandlesUnknown { get; } =
        shape.Info!.UnmappedMemberHandling is not null || shape.Info.Properties.Any(static one => one.IsExtensionData);

    /// <summary>Returns a reader at the first token of JSON that is valid under the application's settings, which can be lenient.</summary>
    public static Utf8JsonReader Open(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(
            json,
            new()
            {
                MaxDepth = int.MaxValue,
                AllowTrailingCommas = true,
                CommentHandling = JsonCommentHandling.Skip,
            }
        );
        reader.Read();
        return reader;
    }

    /// <summary>At the start of an object, reads its discriminator if it has one. Returns the type of the object.</summary>
    public Shape ReadType(ref Utf8JsonReader reader)
    {
        var ahead = reader;
        if (_subclasses.Length == 0 || !ahead.Read() || !ahead.ValueSpan.SequenceEqual(_discriminator) || !ahead.Read())
        {
            return shape;
        }

        foreach (var (name, subclass) in _subclasses)
        {
            if (subclass.Kind == ShapeKind.Object && ahead.ValueSpan.SequenceEqual(name))
            {
                reader = ahead;
                return subclass;
            }
        }

        return shape;
    }

    /// <summary>Like <see cref="ReadType"/>, for JSON whose discriminator can be anywhere in the object.</summary>
    public Shape FindType(Utf8JsonReader reader)
    {
        if (shape.Subclasses.Classify(reader) is { } classified)
        {
            return classified;
        }

        for (var ahead = reader; _subclasses.Length > 0 && ahead.Read() && ahead.TokenType == JsonTokenType.PropertyName; reader = ahead)
        {
            if (ReadType(ref reader) is var found && found != shape)
            {
                return found;
            }

            ahead.Skip();
        }

        return shape;
    }

    /// <summary>Returns the index of the property with exactly the name at a reader, or -1. It tries the expected one first.</summary>
    public int Find(ref Utf8JsonReader reader, int expected)
    {
        for (var i = 0; i < Slots.Length; i++)
        {
            var index = (expected + i) % Slots.Length;
            if (reader.ValueTextEquals(Slots[index].Name))
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>Whether the name at a reader is one that Wetware or a schema adds to an object.</summary>
    public bool IsMetadata(ref Utf8JsonReader reader)
    {
        var name = reader.ValueSpan;
        return name.SequenceEqual("ww:enums"u8)
            || name.EndsWith(":comparer"u8)
            || (name.StartsWith("$"u8) && !name.SequenceEqual("$ref"u8))
            || reader.ValueTextEquals(_discriminator);
    }

    public Slot? FindInAnyCase(string name) => Array.Find(Slots, one => one.Member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>One property.</summary>
    internal sealed class Slot
    {
        private readonly Lazy<string?> _initial;
        private readonly Lazy<ulong> _id;
        private readonly Lazy<JsonTokenType> _needs;

        public Slot(Shape owner, Member member)
        {
            // An initial value may need a constructor, which must not run at the start.
            const LazyThreadSafetyMode Mode = LazyThreadSafetyMode.PublicationOnly;
            var type = owner.Of(member.Type);
            Member = member;
            Name = Encoding.UTF8.GetBytes(member.Name);
            IsRead = owner.Sent.Contains(member);
            Value = IsRead && !member.HasConverter ? type : null;
            MayBeNeeded =
                IsRead
                && member is { IsOneWay: false, Property.IsExtensionData: false }
                && !IsNullable(member, type)
                && owner.Construction.ParameterOf(member) is not { HasDefaultValue: true };
            _needs = new(() => Value is null || owner.Behavior.IsOptional(member) ? JsonTokenType.None : TokenOf(type), Mode);
            _initial = new(() => IsRead ? InitialOf(owner, member) : null, Mode);
            _id = new(
                () => JsonDigest.Hash($"{member.Name} {member.Property!.CustomConverter?.GetType().Name} {Initial} {Describe(type)}"),
                Mode
            );
        }

        public Member Member { get; }

        public byte[] Name { get; }

        public bool IsRead { get; }

        /// <summary>The type of its value; null if it is not read, or has a converter.</summary>
        public Shape? Value { get; }

        /// <summary>The first token of its value; None if its declaration allows JSON to leave it out.</summary>
        public JsonTokenType Needs => _needs.Value;

        /// <summary>Whether it is read, and is neither nullable nor a parameter with a default.</summary>
        public bool MayBeNeeded { get; }

        /// <summary>The JSON of its initial value; null unless it has a constant one.</summary>
        public string? Initial => _initial.Value;

        /// <summary>Two builds have the same id if they write the same JSON for the member, given the same call.</summary>
        public ulong Id => _id.Value;

        /// <summary>Names how single values are written. The members of objects have ids of their own.</summary>
        public static string Describe(Shape type)
        {
            var parts = type.HasItems || type.IsUnion ? type.InMessages().TakeWhile(static one => one.Kind != ShapeKind.Object) : [type];
            return string.Join(
                ' ',
                from part in parts
                where part.Kind == ShapeKind.Leaf
                select $"{(part.Type.IsEnum ? EnumNames.Describe(part.Type) : part.Name)} {TokenOf(part)}"
            );
        }

        /// <summary>System.Text.Json takes each <c>T</c> for nullable, because its type argument could be.</summary>
        private static bool IsNullable(Member member, Shape type) =>
            type.IsOption
            || (member.Property!.IsGetNullable && (member.Type.IsValueType || !Declarations.HasBareTypeParameter(member.Field)));

        private static JsonTokenType TokenOf(Shape type) =>
            type.Kind switch
            {
                ShapeKind.Object or ShapeKind.Dictionary => JsonTokenType.StartObject,
                ShapeKind.Collection => JsonTokenType.StartArray,
                _ when type.HasConverter || type.Kind != ShapeKind.Leaf => JsonTokenType.String,
                _ => type.TextOf(Declarations.DefaultOf(type.Type)) switch
                {
                    "false" => JsonTokenType.True,
                    "0" => JsonTokenType.Number,
                    _ => JsonTokenType.String,
                },
            };

        private static string? InitialOf(Shape owner, Member member)
        {
            var type = owner.Of(member.StoredType);
            return
                !type.HasTimes && owner.Behavior.ConstantOf(member, (one, other) => type.TextOf(one) == type.TextOf(other)) is { } initial
                ? type.TextOf(initial)
                : null;
        }
    }
}
