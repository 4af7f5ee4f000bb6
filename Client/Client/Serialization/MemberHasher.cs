using System.Collections;
using Wetware.Protocol.Machines;

namespace Wetware.Client.Serialization;

/// <summary>
/// Hashes values with one sum for each member, such as <c>Accounts[].Balance</c>, so that builds with different types can compare the
/// members that both have. Replicas report these hashes, so they must never change. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// A member's id covers its path, its type and its initial value. So if a build widens Balance, the two builds do not compare it, and still
/// compare Owner. Private fields are left out, because a query can fill a cache on one replica. So is an object within another of its own
/// type, which ends cycles.
/// </remarks>
/// <param name="isResult">
/// Whether the values are replies and messages. In a state, the order of a list is ignored, because it may come from a dictionary, whose
/// order differs after a snapshot.
/// </param>
internal sealed class MemberHasher(bool isResult)
{
    private readonly Dictionary<(string, Shape), Node> _roots = [];
    private readonly List<Node> _used = [];

    /// <param name="root">The start of the paths.</param>
    /// <param name="shape">The declared type of the value.</param>
    /// <param name="value">The value.</param>
    /// <param name="place">Tells this value from others under the same root.</param>
    /// <returns>False if a converter has thrown, so that the hashes are incomplete.</returns>
    public bool TryAdd(string root, Shape shape, object? value, ulong place)
    {
        if (!_roots.TryGetValue((root, shape), out var node))
        {
            // Results of several types have the same root, so the names of the types tell them apart.
            node = _roots[(root, shape)] = new(null, root, shape, isResult ? shape.Type.ToString() : "");
        }

        try
        {
            Add(node, value, place);
            return true;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>Returns the hashes of the values since the last call.</summary>
    public MemberDigest[] Take()
    {
        MemberDigest[] digests = [.. _used.Select(node => new MemberDigest(node.Id, node.Sum!.Value, node.Path, isResult))];
        _used.ForEach(static node => node.Sum = null);
        _used.Clear();
        return digests;
    }

    private static ulong HashOf(Shape shape, object? value) =>
        value switch
        {
            null => 0,
            string text => JsonDigest.Hash(text),
            int number => JsonDigest.Mix((ulong)number) + 1,
            long number => JsonDigest.Mix((ulong)number) + 1,

            // By its number, so that a build can add a converter which writes its name.
            Enum member => JsonDigest.Mix(NumberOf(member)) + 1,
            _ => shape.Kind == ShapeKind.Leaf ? JsonDigest.Of(value, shape.Info!) + 1 : 1,
        };

    private static ulong NumberOf(IConvertible member) =>
        member.GetTypeCode() == TypeCode.UInt64 ? member.ToUInt64(provider: null) : (ulong)member.ToInt64(provider: null);

    /// <summary>The initial value of a member, if it is a constant.</summary>
    private static string InitialOf(Shape owner, Member member) =>
        owner.Of(member.Type) is { Kind: ShapeKind.Leaf } type
        && owner.Behavior.ConstantOf(member, Equals) is ((IConvertible and not DateTime) or TimeSpan) and var initial
            ? $"{HashOf(type, initial)}"
            : "";

    /// <summary>A getter that throws for this object has no value, like that of a failed result.</summary>
    private static object? ValueOf(Member member, object owner) =>
        member switch
        {
            { IsAutomatic: true } => member.Get(owner),
            { Role: MemberRole.Filled } => member.GetKept(owner),
            _ => TryGet(member, owner),
        };

    private static object? TryGet(Member member, object owner) => Declarations.Try(() => member.Get(owner));

    private void Add(Node node, object? value, ulong place)
    {
        var shape = node.Shape;
        if (node.Sum is null)
        {
            _used.Add(node);
            node.Sum = 0;
        }

        var hash = value is not null && shape.HasItems ? (ulong)Items.Count(value) + 1 : HashOf(shape, value);
        node.Sum += JsonDigest.Mix(JsonDigest.Mix(place) + hash);
        if (value is not null && shape.HasItems)
        {
            AddItems(node, value, place);
        }
        else if (value is not null && shape.Kind == ShapeKind.Object && !node.IsNested)
        {
            foreach (var (member, child) in node.MembersOf(shape.Of(value.GetType())))
            {
                Add(child, ValueOf(member, value), place);
            }
        }
        else if (value is not null && shape.IsUnion && !node.IsNested)
        {
            foreach (var (part, child) in node.Cases)
            {
                Add(child, part.Get(value), place);
            }
        }
    }

    private void AddItems(Node node, object items, ulong place)
    {
        if (node.Item.IsNested)
        {
            return;
        }

        if (node.Shape.Key is { } keys)
        {
            foreach (var (key, value) in Items.EntriesOf(items))
            {
                Add(node.Item, value, JsonDigest.Mix(place) + HashOf(keys, key));
            }

            return;
        }

        var step = isResult && items is IList ? 1UL : 0;
        place = JsonDigest.Mix(place);
        foreach (var item in (IEnumerable)items)
        {
            Add(node.Item, item, place += step);
        }
    }

    private sealed class Node
    {
        private readonly Node? _parent;
        private readonly Dictionary<Shape, (Member, Node)[]> _members = [];

        public Node(Node? parent, string step, Shape shape, string variant)
        {
            _parent = parent;
            Shape = shape;
            Path = parent?.Path + step;
            IsNested = parent is not null && parent.IsWithin(shape);
            Id = JsonDigest.Mix(parent?.Id ?? 0) + JsonDigest.Hash($"{step} {TypeOf(shape)} {TypeOf(shape.Key)} {variant}");
        }

        public Shape Shape { get; }

        public string Path { get; }

        public ulong Id { get; }

        public bool IsNested { get; }

        /// <summary>Null if no value has this member.</summary>
        public ulong? Sum { get; set; }

        public Node Item => field ??= new(this, "[]", Shape.Item, "");

        public (CasePart, Node)[] Cases =>
            field ??= Array.ConvertAll(Shape.Cases.Parts, part => (part, new Node(this, $".{part.Case}{part.Step}", part.Shape, "")));

        public (Member, Node)[] MembersOf(Shape actual) =>
            _members.TryGetValue(actual, out var members) ? members : _members[actual] = List(actual);

        private static string TypeOf(Shape? shape) =>
            shape switch
            {
                null => "",
                { Type.IsEnum: true } => EnumNames.Describe(shape.Type),
                { Kind: ShapeKind.Leaf } when shape.Type == typeof(int) => nameof(Int64),

                // An option or a memory is hashed as its JSON, which has the numbers of its enums.
                { Kind: ShapeKind.Leaf } => shape.Name + EnumNames.Describe(EnumNames.Among(shape.InMessages())),
                _ => $"{(int)shape.Kind}",
            };

        private (Member, Node)[] List(Shape actual) =>
            [
                .. from member in actual.Kind == ShapeKind.Object ? actual.Sent : []
                where !member.HasConverter || member.Type.IsEnum
                let variant = $"{(actual == Shape ? "" : actual.Name)} {InitialOf(actual, member)}"
                select (member, new Node(this, $".{member.Name}", actual.Of(member.Type), variant)),
            ];

        private bool IsWithin(Shape shape) => Shape == shape || (_parent?.IsWithin(shape) ?? false);
    }
}
