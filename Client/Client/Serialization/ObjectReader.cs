using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>Lets the members of an object arrive as they were stored, whatever its constructor does. Safe for concurrent use.</summary>
/// <remarks>
/// <c>Refund(5)</c> with <c>Amount = -amount</c> is stored as -5, and its constructor would make that 5 again. System.Text.Json does not
/// tell which arguments it has passed. So it gets a blank object, and setters that only collect the values. At the end of the JSON, the
/// constructor runs on that object, and then each member gets its stored value. A cycle can refer to the object before that.
/// </remarks>
internal sealed class ObjectReader
{
    private readonly JsonTypeInfo _type;
    private readonly Shape _shape;
    private readonly Construction _construction;
    private readonly bool _isState;
    private readonly bool _isGraph;
    private readonly Member[] _restored;

    // Whether a DirectReader reads the object, and checks it afterwards.
    private readonly bool _isChecked;

    // Whether the setters wait for the end of the JSON.
    private readonly bool _defers;

    // When the constructor runs although JSON has each member: it checks them or fills ignored fields, or it may choose a comparer or
    // subscribe to a collection. In the second case it may fail, because an object can reach values that its constructor refuses.
    private readonly bool _isNeeded;
    private readonly bool _isUseful;

    private Slot[] _slots = [];
    private bool _repeats;
    private Action<object>? _onDeserializing;

    /// <summary>Lets a contract make its objects without their arguments. Its setters are chosen next, and then it needs <see cref="Complete"/>.</summary>
    /// <param name="type">The contract.</param>
    /// <param name="shape">Its type.</param>
    /// <param name="isState">Whether it is for snapshots.</param>
    /// <param name="mayFail">Whether another contract reads each message at which this one fails.</param>
    public ObjectReader(JsonTypeInfo type, Shape shape, bool isState, bool mayFail = false)
    {
        _isChecked = mayFail && DirectReader.CanCheck(type, shape);
        (_type, _shape, _construction, _isState) = (type, shape, shape.Construction, isState);
        _isGraph = type.Options.ReferenceHandler is not null;
        _restored = isState ? shape.Stored : Array.FindAll(shape.Sent, static one => !one.IsOneWay);
        var initialize = type.CreateObject is null ? shape.Behavior.Initialize : null;
        _defers = _construction.Constructor is not null || (_construction.IsBlankClass && initialize is null);
        _isNeeded =
            !_construction.IsBlankStruct
            && (
                (_construction.IsChosen && (isState ? shape.Behavior.ConstructsStates(_isGraph) : initialize is null))
                || !RuntimeFeature.IsDynamicCodeSupported
                || shape.HasFieldsBeside(_restored)
                || Array.Exists(_construction.Arguments, static one => one is not null && one.FindSetter() is null)
            );
        _isUseful = initialize is null && !_construction.IsBlankStruct && Array.Exists(_restored, MayDependOnConstructor);
        if (type.CreateObject is not null)
        {
            return;
        }

        type.CreateObject = _construction.CreateEmpty ?? initialize ?? (() => Declarations.Blank(shape.Type));
        foreach (var property in type.Properties)
        {
            if (Find(property) is { Property.AssociatedParameter: { } parameter } member)
            {
                var set = member.IsUnread && !isState ? null : member.FindSetter() ?? (static (_, _) => { });
                if (set != member.Property.Set)
                {
                    property.Set = set;
                }

                property.IsSetNullable = parameter.IsNullable && Declarations.DefaultOf(member.Type) is null;
            }
        }
    }

    /// <summary>Whether the members go into an object without initial values.</summary>
    public bool IsBlank => _isChecked || _construction.IsPlain;

    private MethodInvoker Invoker => field ??= MethodInvoker.Create(_construction.Constructor!);

    /// <summary>Changes the contract, which has all its setters.</summary>
    public void Complete()
    {
        // A hand-written setter may change other members, as one that counts its calls does. So may the handler of a collection's event.
        // Those members are set again.
        _repeats =
            (_isState && Array.Exists(_restored, static one => one is { IsAutomatic: false, Setter: not null }))
            || TypeReview.HasEvents(_shape);

        // Level 10 gives an argument that is missing its default, and not what the constructor makes of that.
        // Under Native AOT, where no constructor is known to be plain, so does a struct.
        var isDirect =
            _construction.IsPlain
            || (
                (_shape.IsLevel10 || !RuntimeFeature.IsDynamicCodeSupported)
                && _construction.Constructor is not null
                && !(_repeats || _isNeeded || _isUseful)
                && DirectReader.HasOnlyArguments(_shape)
            );
        if (_isChecked)
        {
            DirectReader.GiveDefaults(_type, _shape, _restored);
            DirectReader.AddChecks(_type, _shape);
        }
        else if (isDirect)
        {
            // A member that the JSON of a struct omits if it is empty stays empty.
            DirectReader.GiveDefaults(
                _type,
                _shape,
                _restored.Where(one => one.Field is not null && (_isState || !(_construction.IsBlankStruct && one.IsOmittedIfEmpty)))
            );
        }
        else if (_defers || _repeats)
        {
            var create = _type.CreateObject!;
            _slots = [.. _type.Properties.Where(Collects).Select(Collect)];
            _type.CreateObject = () =>
            {
                var made = create();
                PendingValues.Current.Add(made, PendingValues.Start, null);
                return made;
            };
            _type.OnDeserialized = Finish + _type.OnDeserialized;
            if (_defers)
            {
                (_onDeserializing, _type.OnDeserializing) = (_type.OnDeserializing, null);
            }
        }
    }

    private static bool Collects(JsonPropertyInfo property) => property is { Set: not null, IsExtensionData: false };

    private static void Reset(Member? member, object owner) => member?.Field?.SetValue(owner, null);

    private Member? Find(JsonPropertyInfo property) => Array.Find(_shape.Members, one => one.Name == property.Name);

    private bool MayDependOnConstructor(Member member) =>
        _shape.Of(member.StoredType) is { Kind: not ShapeKind.Leaf } type
        && (!_construction.GetsCopies || Comparers.MayHave(type))
        && (_construction.ParameterOf(member) is null || Comparers.CanHave(type));

    private Slot Collect(JsonPropertyInfo property, int index)
    {
        var (member, set) = (Find(property), property.Set!);
        var early = _isGraph ? member?.Field : null;
        property.Set = (owner, value) =>
        {
            PendingValues.Current.Add(owner, index, value);
            if (!_defers)
            {
                set(owner, value);
            }
            else if (early is not null && early.FieldType.IsInstanceOfType(value))
            {
                // Within a cycle, a set may hash this object before its JSON ends.
                early.SetValue(owner, value);
            }
        };
        if (_defers)
        {
            property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        }

        var isLeaf = member is not null && _shape.Of(member.StoredType).Kind == ShapeKind.Leaf;
        return new(member, set, member is null ? -1 : _construction.ParameterOf(member)?.Position ?? -1)
        {
            IsLeaf = isLeaf,
            IsRepeated = _repeats && isLeaf && (member!.IsAutomatic || member.Role != MemberRole.Settable),
        };
    }

    private void Finish(object owner)
    {
        using var scope = PendingValues.Current.Find(owner, out var read);
        var isNew = _defers && read is [{ Slot: PendingValues.Start }, ..];
        var hasRun = isNew && _construction.Constructor is not null && Construct(owner, read);
        _onDeserializing?.Invoke(owner);
        foreach (var entry in _defers ? read : [])
        {
            if (entry.Owner == owner && entry.Slot >= 0)
            {
                Set(_slots[entry.Slot], owner, entry.Value, hasRun);
            }
        }

        foreach (var entry in _repeats ? read : [])
        {
            if (entry.Owner == owner && entry.Slot >= 0 && _slots[entry.Slot] is { IsRepeated: true } slot)
            {
                slot.Set(owner, entry.Value);
            }
        }

        if (isNew && _construction.Constructor is null && FindLacking(owner, read, one => NeedsInitialValue(one, owner)) is { } lacking)
        {
            throw new JsonException(
                $"the JSON lacks {_shape.Name}.{lacking.SourceName}, and no constructor can give it its initial value; "
                    + $"give {_shape.Name} one without parameters, which can be private"
            );
        }
    }

    /// <summary>A getter that throws on purpose is left out of the JSON.</summary>
    private bool NeedsInitialValue(Member member, object owner)
    {
        try
        {
            _ = member.Get(owner);
        }
        catch (InvalidOperationException)
        {
            return false;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return true;
        }

        return member.Property is not { IsGetNullable: true } && (_isState || !member.IsOmittedIfEmpty);
    }

    private Member? FindLacking(object owner, ReadOnlySpan<PendingValues.Entry> read, Predicate<Member>? counts = null)
    {
        var isRead = _slots.Length <= 256 ? stackalloc bool[_slots.Length] : new bool[_slots.Length];
        foreach (var entry in read[1..])
        {
            if (entry.Owner == owner)
            {
                isRead[entry.Slot] = true;
            }
        }

        for (var i = 0; i < _slots.Length; i++)
        {
            if (!isRead[i] && _slots[i].Member is { Role: not MemberRole.Filled } member && counts?.Invoke(member) != false)
            {
                return member;
            }
        }

        return null;
    }

    /// <summary>Returns whether the constructor has run to its end.</summary>
    private bool Construct(object owner, ReadOnlySpan<PendingValues.Entry> read)
    {
        var lacks = FindLacking(owner, read) is not null;
        var isNeeded = _isNeeded || lacks;
        if (_isGraph)
        {
            foreach (var entry in read[1..])
            {
                Reset(entry.Owner == owner ? _slots[entry.Slot].Member : null, owner);
            }
        }

        if (!isNeeded && !_isUseful)
        {
            return false;
        }

        var parameters = _construction.Parameters;
        var room = default(InlineArray8<object?>);
        var arguments = parameters.Length <= 8 ? room[..parameters.Length] : new object?[parameters.Length];
        _construction.Defaults.CopyTo(arguments);
        foreach (var entry in read[1..])
        {
            if (entry.Owner == owner && _slots[entry.Slot] is { Position: >= 0 } slot)
            {
                arguments[slot.Position] = slot.IsLeaf ? entry.Value : ArgumentOf(slot, owner, entry.Value);
            }
        }

        // A new member of a state may refer to the objects in an argument, so those are replaced only if they must be.
        var needsTrial = _construction.GetsCopies && _isState && lacks && !PendingValues.Current.TrustsConstructors;
        if (needsTrial && PendingValues.Current.Postponed is { } postponed)
        {
            postponed.Add((_construction, arguments.ToArray()));
            return false;
        }

        try
        {
            var getsCopies = needsTrial ? Changes(arguments.ToArray()) : _construction.GetsCopies && !_isState;
            Run(owner, getsCopies ? _construction.Copy([.. arguments], _isGraph) : arguments);
            return true;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException && !(isNeeded && MustSucceed()))
        {
            return false;
        }
        finally
        {
            // The writer of a struct has not known its initial values, so they serve only the members that it did not have.
            for (var i = 0; _construction.IsBlankStruct && i < _slots.Length; i++)
            {
                var member = _slots[i].Member;
                if (member is not null && ((!_isState && member.IsOmittedIfEmpty) || FindLacking(owner, read, member.Equals) is null))
                {
                    Reset(member, owner);
                }
            }
        }
    }

    /// <summary>Tries the constructor on copies of its arguments.</summary>
    private bool Changes(object?[] arguments)
    {
        if (Declarations.Try(() => _construction.Copy([.. arguments], _isGraph)) is not { } copies)
        {
            return false;
        }

        _ = Declarations.Try(() => _construction.Make(copies));
        for (var i = 0; i < copies.Length; i++)
        {
            if (
                _construction.Arguments[i] is { } member
                && new FieldComparison(isState: false).Compare(_shape.Of(member.Type), arguments[i], copies[i]) is not null
            )
            {
                return true;
            }
        }

        return false;
    }

    private bool MustSucceed() => _construction.IsChosen || (!_construction.IsBlankStruct && _shape.Behavior.Initialize is null);

    /// <summary>Runs the constructor, and undoes its changes to the extension data and to the lists that it has got.</summary>
    private void Run(object owner, Span<object?> arguments)
    {
        if (!_construction.IsInDoubt && !(_isState && _construction.GetsCopies) && _shape.ExtensionData is null)
        {
            Invoker.Invoke(owner, arguments);
            return;
        }

        var lists = arguments
            .ToArray()
            .OfType<IList>()
            .Where(one => Items.IsFillable(one) && _shape.Behavior.Initialize is null)
            .Select(static one => (one, one.Cast<object?>().ToArray()))
            .ToArray();
        var data = _shape.ExtensionData?.Get(owner);
        try
        {
            Invoker.Invoke(owner, arguments);
        }
        finally
        {
            foreach (var (list, items) in lists.Where(static one => !one.Item2.SequenceEqual(one.one.Cast<object?>())))
            {
                list.Clear();
                Items.Fill(list, items);
            }

            if (data is not null)
            {
                _shape.ExtensionData!.FindSetter()?.Invoke(owner, data);
            }
        }
    }

    /// <summary>A collection may have been read as another type, which its setter converts.</summary>
    private object? ArgumentOf(Slot slot, object owner, object? value)
    {
        var member = slot.Member!;
        if (value is null || member.Type.IsInstanceOfType(value))
        {
            return value;
        }

        return member.StoredType != member.Type && member.Field!.FieldType.IsInstanceOfType(value) && Show(value) is { } shown
            ? shown
            : Narrowing.RequireAll(_shape, member, value, Conversions.Separate.Convert(value, member.Type));

        object? Show(object stored)
        {
            member.Field!.SetValue(owner, stored);
            return Declarations.Try(() => member.Get(owner));
        }
    }

    /// <summary>
    /// Gives a member its stored value. An argument of System.Text.Json's constructor keeps what that has made of it if the member is
    /// hand-written, or if it is an equal copy, to which the constructor may have subscribed.
    /// </summary>
    private void Set(Slot slot, object owner, object? stored, bool hasRun)
    {
        if (!hasRun || slot.Position < 0 || !_construction.IsChosen)
        {
            slot.Set(owner, stored);
            return;
        }

        var member = slot.Member!;
        if (!member.IsAutomatic && !slot.IsLeaf)
        {
            Narrowing.RequireKept(_shape, member, owner, stored);
        }

        if (!member.IsAutomatic || (stored is null && !_isState && !member.Property!.IsGetNullable))
        {
            return;
        }

        var made = slot.IsLeaf ? null : member.Get(owner);
        if (slot.IsLeaf || (!ReferenceEquals(made, stored) && (_isGraph || member.HasConverter || !IsCopy(member, stored, made))))
        {
            slot.Set(owner, stored);
        }
    }

    private bool IsCopy(Member member, object? stored, object? made)
    {
        var type = _shape.Of(member.Type);
        var adopted = type.HasItems && stored is not null ? Comparers.Adopt(type, stored, made, Conversions.Separate) : stored;
        return new FieldComparison(isState: false).Compare(type, adopted, made) is null;
    }

    /// <param name="Member">Null for a property that Wetware has added, such as the name of a comparer.</param>
    /// <param name="Set">Its real setter.</param>
    /// <param name="Position">That of its parameter, or -1.</param>
    private sealed record Slot(Member? Member, Action<object, object?> Set, int Position)
    {
        public bool IsLeaf { get; init; }

        public bool IsRepeated { get; init; }
    }
}
