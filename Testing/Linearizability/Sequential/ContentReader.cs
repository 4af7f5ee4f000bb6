using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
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

    private readonly ConcurrentDictionary<Type, Layout> _layouts = [];

    /// <summary>All cancellations are one result, because the moment of a cancellation decides which subclass it throws.</summary>
    public static string NameOf(Exception thrown) =>
        thrown is OperationCanceledException ? nameof(OperationCanceledException) : thrown.GetType().Name;

    /// <summary>Null unless the value has no parts.</summary>
    public static Content? OfPlain(object? value) =>
        value switch
        {
            null or bool => new(ValueText.Of(value)),
            int number => new(number.ToString(CultureInfo.InvariantCulture)),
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

    private Layout LayoutOf(object value) => _layouts.GetOrAdd(value.GetType(), static (type, finder) => new(type, finder), parts);

    /// <summary>What is the same for all values of a type.</summary>
    private sealed class Layout
    {
        public Layout(Type type, ObjectParts finder)
        {
            Shape = new(type);
            Name = type.IsAssignableTo(typeof(ITuple)) ? "" : Site.Plain(type.Name);
            IsOfLibrary = ObjectParts.IsOfLibrary(type);
            Parts = Shape.Equality == Equality.Items ? [] : finder.Of(type, Shape);
            MemberNames = [.. Shape.MemberNames];
        }

        public Shape Shape { get; }

        public string Name { get; }

        public bool IsOfLibrary { get; }

        /// <inheritdoc cref="ObjectParts.Of"/>
        public ObjectParts.Part[]? Parts { get; }

        public string[] MemberNames { get; }

        public bool HasIdentity => Shape.Equality == Equality.Identity;
    }

    private sealed class Reading(ContentReader reader)
    {
        /// <summary>The objects that contain the current one.</summary>
        private readonly HashSet<object> _enclosing = [with(ReferenceEqualityComparer.Instance)];
        private int _objects;
        private int _privateObjects;

        public HashSet<string>? Unread { get; private set; }

        public Dictionary<string, object>? Instances { get; private set; }

        /// <param name="value">A part of the value.</param>
        /// <param name="isPrivate">Whether it is behind a private field.</param>
        /// <param name="path">The members that lead to it; null within a collection.</param>
        public Content Visit(object? value, bool isPrivate, string? path = null)
        {
            if (value is not Exception && OfPlain(value) is { } plain)
            {
                return plain;
            }

            // A library may create its helpers twice on purpose, so their identity counts only for the whole result.
            var layout = reader.LayoutOf(value!);
            if (path is not null && !isPrivate && layout.HasIdentity && (path.Length == 0 || !layout.IsOfLibrary))
            {
                (Instances ??= [])[path] = value!;
            }

            if (value is Exception thrown)
            {
                return new(NameOf(thrown));
            }

            var isMachinery = isPrivate && layout is { HasIdentity: true, IsOfLibrary: true } && value is not StringBuilder;
            if (isMachinery || _enclosing.Contains(value!))
            {
                return new(layout.Name);
            }

            if (_enclosing.Count >= DepthMax || (isPrivate ? ++_privateObjects > PrivateObjectsMax : ++_objects > ObjectsMax))
            {
                (Unread ??= []).Add($"the rest of a result with too many {(isPrivate ? "private " : "")}objects");
                return new(layout.Name);
            }

            _enclosing.Add(value!);
            var content =
                layout.Shape.Equality == Equality.Items
                    ? VisitCollection(value!, layout, isPrivate)
                    : VisitObject(value!, layout, isPrivate, path);
            _enclosing.Remove(value!);
            return content;
        }

        private static bool IsOfValue(Exception failure) => failure is not (RunAbortedException or ThreadInterruptedException);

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

        private Content VisitObject(object value, Layout layout, bool isPrivate, string? path)
        {
            if (layout.Shape.IsInlineArray)
            {
                return new("", items: [.. VisitAll(layout.Shape.ValuesOf(value), isPrivate)]);
            }

            if (layout.Parts is null)
            {
                if (!isPrivate)
                {
                    (Unread ??= []).Add($"the content of a {Site.Plain(TypeNames.Of(value.GetType()))}, which cannot be read");
                }

                return new(layout.Name);
            }

            // Behind a private field, the test's code could call no getter, so none is called here.
            var parts = isPrivate ? Array.FindAll(layout.Parts, static part => !part.IsGetter) : layout.Parts;
            var members = new Content.Member[parts.Length];
            for (var at = 0; at < parts.Length; at++)
            {
                var (part, inner) = (parts[at], ValueOf(parts[at], value));
                var content = OfPlain(inner) ?? Visit(inner, isPrivate || part.IsPrivate, path is null ? null : $"{path}.{part.Name}");
                members[at] = new(part.Name, content, part.IsPrivate);
            }

            return new(layout.Name, members);
        }

        private Content VisitCollection(object value, Layout layout, bool isPrivate)
        {
            var shape = layout.Shape;
            if (shape.IsDefault(value))
            {
                return new("default");
            }

            var items = VisitAll(shape.ItemsOf(value), isPrivate);
            var isUnordered =
                shape.IsUnordered || (shape.Wrapped?.GetValue(value) is { } inner && reader.LayoutOf(inner).Shape.IsUnordered);
            if (isUnordered)
            {
                items.Sort(static (one, other) => string.CompareOrdinal(one.Text, other.Text));
            }

            var values = shape.MembersOf(value);
            var members = new Content.Member[values.Length];
            for (var at = 0; at < members.Length; at++)
            {
                members[at] = new(layout.MemberNames[at], Visit(values[at], isPrivate), IsPrivate: false);
            }

            return new("", members, [.. items]) { IsUnordered = isUnordered };
        }

        private List<Content> VisitAll(IEnumerable<object?> sequence, bool isPrivate)
        {
            var items = new List<Content>();
            try
            {
                foreach (var item in sequence)
                {
                    items.Add(Visit(item, isPrivate));
                    if (items.Count == ItemsMax)
                    {
                        (Unread ??= []).Add("the rest of a sequence with too many items");
                        break;
                    }
                }
            }
            catch (Exception failure) when (IsOfValue(failure))
            {
                // Another thread has changed the collection, its owner is disposed, or it is a query that throws.
                items.Add(new($"throws {NameOf(failure)}"));
            }

            return items;
        }
    }
}
