using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Lets an auto-property arrive as it was stored although its constructor changes the argument. Safe for concurrent use.</summary>
/// <remarks>
/// <c>Refund(5)</c> with <c>Amount = -amount</c> is stored as -5, and its constructor would make that 5 again. System.Text.Json does not
/// tell which arguments it has passed. So the setters only collect the values. Then the constructor runs once, with its validation, and
/// each auto-property that it has changed gets its stored value.
/// </remarks>
internal sealed class StoredArguments(Shape shape)
{
    private readonly ConditionalWeakTable<object, List<Read>> _read = [];
    private readonly Member[] _arguments = ArgumentsOf(shape);

    /// <summary>Whether a type needs this, and nothing but its setters touches an object before the end of its JSON.</summary>
    public static bool AreNeeded(JsonTypeInfo type, Shape shape) =>
        type is { CreateObject: null, OnDeserializing: null }
        && shape is { IsCreatable: true, HasExtensionData: false }
        && ArgumentsOf(shape) is var arguments
        && Array.Exists(arguments, one => one.IsAutomatic && shape.Construction.MayChange(one))
        && Array.TrueForAll(arguments, static one => one is { Field: not null, IsOneWay: false } && (one.IsAutomatic || one.Setter is null))
        && !Array.Exists(shape.Members, static one => one.Property?.ObjectCreationHandling == JsonObjectCreationHandling.Populate);

    /// <summary>Changes a contract that has all its setters.</summary>
    public void ApplyTo(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (property.Set is { } set)
            {
                var position = Array.FindIndex(_arguments, one => one.Name == property.Name);
                property.Set = (owner, value) => _read.GetOrCreateValue(owner).Add(new(position, set, value));
            }
        }

        type.OnDeserialized = Construct + type.OnDeserialized;
    }

    private static Member[] ArgumentsOf(Shape shape) =>
        [
            .. from member in shape.Construction.Arguments
            let parameter = member.Property!.AssociatedParameter!
            where !parameter.IsMemberInitializer
            orderby parameter.Position
            select member,
        ];

    private void Construct(object owner)
    {
        _read.Remove(owner, out var read);
        var (arguments, others) = (
            read?.FindAll(static one => one.Position >= 0) ?? [],
            read?.FindAll(static one => one.Position < 0) ?? []
        );
        var constructor = shape.Construction.Constructor!;
        var passed = Array.ConvertAll(constructor.GetParameters(), Declarations.DefaultOf);
        foreach (var (position, set, value) in arguments)
        {
            // The setter converts a collection to the type of its member.
            set(owner, value);
            passed[position] = _arguments[position].Field!.GetValue(owner);
        }

        constructor.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [.. passed], null);
        foreach (var (position, _, _) in arguments)
        {
            PutBack(owner, _arguments[position], passed[position]);
        }

        others.ForEach(one => one.Set(owner, one.Value));
    }

    /// <summary>An equal copy stays, because the constructor may have subscribed to it. So does the comparer that it has chosen.</summary>
    private void PutBack(object owner, Member member, object? stored)
    {
        if (!member.IsAutomatic || (stored is null && !member.Property!.IsGetNullable))
        {
            return;
        }

        var (type, made) = (shape.Of(member.Type), member.Field!.GetValue(owner));
        if (type.HasItems && stored is not null)
        {
            stored = Comparers.Adopt(type, stored, made, Conversions.Separate);
        }

        var isChanged =
            type.HasConverter || member.HasConverter || new FieldComparison(isState: false).Compare(type, stored, made) is not null;
        if (isChanged)
        {
            member.Field.SetValue(owner, stored);
        }
    }

    /// <summary>A value of the JSON, with the position of its parameter, or -1.</summary>
    private readonly record struct Read(int Position, Action<object, object?> Set, object? Value);
}
