using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>Gives the members of a struct their initial values, for the JSON from before they were added. Safe for concurrent use.</summary>
/// <remarks>
/// System.Text.Json makes <c>record struct Money(int Amount, string Currency = "EUR")</c> without its constructor, so
/// <c>{"Amount":5}</c> would have no currency. A member that JSON omits if it is empty stays empty.
/// </remarks>
internal sealed class StructDefaults
{
    private readonly Shape _shape;
    private readonly List<(Member Member, object? Value)> _constants = [];
    private readonly List<(Member Member, Initializer Initializer)> _initializers = [];

    public StructDefaults(Shape shape)
    {
        _shape = shape;
        if (
            shape is not { IsApplicationObject: true, Type.IsValueType: true, Construction.Constructor: null }
            || shape.Info!.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never
            || Declarations.OwnConstructorsOf(shape.Type) is not [.., var constructor]
        )
        {
            return;
        }

        var code = new ConstructorCode(constructor);
        foreach (var member in shape.Sent.Where(IsAlwaysReplaced))
        {
            if (code.Arguments.GetValueOrDefault(member.Field!) is { HasDefaultValue: true } parameter)
            {
                _constants.Add((member, Declarations.DefaultOf(parameter)));
            }
            else if (
                !code.Computed.Contains(member.Field!)
                && code.Initializers.FindLast(one => one.Field == member.Field) is { IsInert: true } last
            )
            {
                _initializers.Add((member, last));
            }
        }
    }

    /// <summary>The JSON of a member's initial value; null if it has none but the zero of each struct.</summary>
    public string? TextOf(Member member)
    {
        if (_constants.Find(one => one.Member == member) is ({ }, var constant))
        {
            return _shape.Of(member.Type).TextOf(constant ?? Declarations.DefaultOf(member.Type));
        }

        if (_initializers.Find(one => one.Member == member).Initializer is not { } initializer)
        {
            return null;
        }

        var sample = Declarations.Blank(_shape.Type);
        initializer.Run(sample);
        var initial = member.Field!.GetValue(sample);
        return Equals(initial, Declarations.DefaultOf(member.Type)) ? null : _shape.Of(member.Type).TextOf(initial);
    }

    /// <summary>Changes a contract that has all its setters.</summary>
    public void ApplyTo(JsonTypeInfo type)
    {
        if (_constants.Count + _initializers.Count == 0)
        {
            return;
        }

        var template = Declarations.Blank(_shape.Type);
        _constants.ForEach(one => one.Member.Field!.SetValue(template, one.Value));
        type.CreateObject = () =>
        {
            var made = RuntimeHelpers.GetObjectValue(template);
            foreach (var (_, initializer) in _initializers)
            {
                initializer.Run(made);
            }

            return made;
        };

        // The writer has not known the initial collection, so a stored one must not take its comparer.
        foreach (var (member, _) in _initializers.Where(one => _shape.Of(one.Member.Type).HasItems))
        {
            var property = type.Properties.Single(one => one.Name == member.Name);
            property.Set = ((owner, _) => member.Field!.SetValue(owner, null)) + property.Set;
        }
    }

    private bool IsAlwaysReplaced(Member member) =>
        member
            is { IsAutomatic: true, IsOneWay: false, Field: not null, Property: { ShouldSerialize: null, IsExtensionData: false } property }
        && (
            property.ObjectCreationHandling
            ?? _shape.Info!.PreferredPropertyObjectCreationHandling
            ?? property.Options.PreferredObjectCreationHandling
        ) == JsonObjectCreationHandling.Replace;
}
