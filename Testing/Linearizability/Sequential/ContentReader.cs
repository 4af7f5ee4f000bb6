using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Sequential;

/// <summary>
/// Reads the <see cref="Content"/> of values. Unlike <see cref="ValueText"/>, it shortens nothing, sorts sets, and ignores the ToString of
/// the user's types. Safe for concurrent use.
/// </summary>
internal sealed class ContentReader(ObjectParts parts)
{
    /// <summary>The most objects of one value that are read, and the most behind its private fields. Further ones are listed as unread.</summary>
    private const int ObjectsMax = 5_000;
    private const int PrivateObjectsMax = 500;

    /// <summary>Likewise for the depth of an object, which the stack limits, and for the items of a sequence, which may be endless.</summary>
    private const int DepthMax = 300;
    private const int ItemsMax = 1 << 20;

    private readonly ConcurrentDictionary<Type, Shape> _shapes = [];
    private readonly ConcurrentDictionary<Type, ObjectParts.Part[]?> _parts = [];

    /// <summary>All cancellations are one result, because the moment of a cancellation decides which subclass it throws.</summary>
    public static string NameOf(Exception thrown) =>
        thrown is OperationCanceledException ? nameof(OperationCanceledException) : thrown.GetType().Name;

    /// <summary>Null unless the value has no parts.</summary>
    public static Content? OfPlain(object? value) =>
        value switch
        {
            null or bool => new(ValueText.Of(value)),
            string or char => new($"\"{value}\""),
            Exception thrown => new(NameOf(thrown)),
            DateTime or DateTimeOffset or TimeOnly => new(((IFormattable)value).ToString("O", CultureInfo.InvariantCulture)),
            IFormattable plain when value is Enum || ObjectParts.IsOfLibrary(value.GetType()) => new(
                plain.ToString(null, CultureInfo.InvariantCulture)
            ),
            _ => null,
        };

    /// <summary>Reads a value without a thread switch, unless one of its getters must wait for a lock.</summary>
    public CallResult Read(object value)
    {
        Probes.BeginAtomic();
        try
        {
            var reading = new Reading(this);
            return new(reading.Visit(value, isPrivate: false, path: ""))
            {
                Value = value,
                Unread = reading.Unread,
                Instances = reading.Instances,
            };
        }
        finally
        {
            Probes.EndAtomic();
        }
    }

    private Shape ShapeOf(object value) => _shapes.GetOrAdd(value.GetType(), static type => new(type));

    private ObjectParts.Part[]? PartsOf(object value) =>
        _parts.TryGetValue(value.GetType(), out var known) ? known : _parts[value.GetType()] = parts.Of(value.GetType(), ShapeOf(value));

    private sealed class Reading(ContentReader reader)
    {
        /// <summary>The objects that contain the current one.</summary>
        private readonly HashSet<object> _enclosing = new(ReferenceEqualityComparer.Instance);
        private int _objects;
        private int _privateObjects;

        public HashSet<string> Unread { get; } = [];

        public Dictionary<string, object> Instances { get; } = [];

        /// <param name="value">A part of the value.</param>
        /// <param name="isPrivate">Whether it is behind a private field.</param>
        /// <param name="path">The members that lead to it; null within a collection.</param>
        public Content Visit(object? value, bool isPrivate, string? path = null)
        {
            // A library may create its helpers twice on purpose, so their identity counts only for the whole result.
            if (
                value is not (null or ValueType or string)
                && path is not null
                && !isPrivate
                && reader.ShapeOf(value).Equality == Equality.Identity
                && (path.Length == 0 || !ObjectParts.IsOfLibrary(value.GetType()))
            )
            {
                Instances[path] = value;
            }

            if (OfPlain(value) is { } plain)
            {
                return plain;
            }

            var name = value is ITuple ? "" : Site.Plain(value!.GetType().Name);
            var shape = reader.ShapeOf(value);
            var isMachinery =
                isPrivate && shape.Equality == Equality.Identity && ObjectParts.IsOfLibrary(value.GetType()) && name != "StringBuilder";
            if (isMachinery || _enclosing.Contains(value))
            {
                return new(name);
            }

            if (_enclosing.Count >= DepthMax || (isPrivate ? ++_privateObjects > PrivateObjectsMax : ++_objects > ObjectsMax))
            {
                Unread.Add($"the rest of a result with too many {(isPrivate ? "private " : "")}objects");
                return new(name);
            }

            _enclosing.Add(value);
            var content =
                shape.Equality == Equality.Items ? VisitCollection(value, shape, isPrivate) : VisitObject(value, name, isPrivate, path);
            _enclosing.Remove(value);
            return content;
        }

        private static bool IsOfValue(Exception failure) => failure is not (RunAbortedException or ThreadInterruptedException);

        private Content VisitObject(object value, string name, bool isPrivate, string? path)
        {
            if (reader.ShapeOf(value).IsInlineArray)
            {
                return new("", items: [.. reader.ShapeOf(value).ValuesOf(value).Select(item => Visit(item, isPrivate))]);
            }

            if (reader.PartsOf(value) is not { } parts)
            {
                Unread.UnionWith(isPrivate ? [] : [$"the content of a {Site.Plain(TypeNames.Of(value.GetType()))}, which cannot be read"]);
                return new(name);
            }

            // Behind a private field, the test's code could call no getter, so none is called here.
            return new(
                name,
                [
                    .. from part in parts
                    where !(isPrivate && part.IsGetter)
                    select new Content.Member(
                        part.Name,
                        Visit(ValueOf(part, value), isPrivate || part.IsPrivate, path is null ? null : $"{path}.{part.Name}"),
                        part.IsPrivate
                    ),
                ]
            );
        }

        /// <summary>If a getter throws, its exception stands for the value.</summary>
        private static object? ValueOf(ObjectParts.Part part, object owner)
        {
            try
            {
                return part.Read(owner);
            }
            catch (Exception failure) when (IsOfValue(failure))
            {
                return failure;
            }
        }

        private Content VisitCollection(object value, Shape shape, bool isPrivate)
        {
            if (shape.IsDefault(value))
            {
                return new("default");
            }

            var items = new List<Content>();
            try
            {
                items.AddRange(shape.ItemsOf(value).Take(ItemsMax).Select(item => Visit(item, isPrivate)));
            }
            catch (Exception failure) when (IsOfValue(failure))
            {
                // Another thread has changed the collection, its owner is disposed, or it is a query that throws.
                items.Add(new($"throws {NameOf(failure)}"));
            }

            Unread.UnionWith(items.Count >= ItemsMax ? ["the rest of a sequence with too many items"] : []);
            return new(
                "",
                [
                    .. shape.MemberNames.Zip(shape.MembersOf(value), (name, one) =>
                        new Content.Member(name, Visit(one, isPrivate), IsPrivate: false)
                    ),
                ],
                shape.IsUnordered || HasUnorderedSource(value, shape)
                    ? [.. items.OrderBy(static one => one.Text, StringComparer.Ordinal)]
                    : [.. items]
            );
        }

        private bool HasUnorderedSource(object view, Shape shape) =>
            shape.Wrapped?.GetValue(view) is { } inner && reader.ShapeOf(inner).IsUnordered;
    }
}
