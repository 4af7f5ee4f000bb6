using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>What a value would lose on its way through JSON.</summary>
/// <param name="Problem">Completes a sentence that starts with the path.</param>
/// <param name="Remedy">What the developer can change.</param>
internal sealed record Loss(string Problem, string Remedy)
{
    public const string AddConverter = "register a converter with AddJsonConverter";

    /// <summary>The place in the value, such as <c>.Lines[].Price</c>. It has no keys, because those are the application's data.</summary>
    public string Path { get; init; } = "";

    public static Loss OfValue { get; } =
        new(
            "would come back with another value",
            $"make it a public auto-property that no constructor, other setter or event handler changes, or mark it with [JsonIgnore] if it holds no data, or {AddConverter} for its class"
        );

    public static Loss OfSharing { get; } =
        new("is the same object as another member, and would come back as a copy", "keep it in one member, and compute the other");

    public static Loss OfComparer { get; } =
        new(
            "would come back with another comparer",
            "declare the member as a set or a dictionary, without a read-only wrapper. The items of a list or a dictionary must "
                + "share one comparer, and deeper collections need the default. Use an ordinal or invariant StringComparer, or the "
                + "comparer of the initial value of a property that is no constructor's parameter"
        );

    public static Loss OfFinerComparer { get; } =
        new("has items that only its own comparer tells apart, and would come back with one of them", "declare it as a list");

    /// <summary>The remedy has the name under which earlier releases have stored the subclass.</summary>
    public static Loss OfSubclass(Type actual, Shape declared)
    {
        var type = Declarations.SpellingOf(actual);
        var name = Array.Find(declared.Derived, one => one.DerivedType == actual).TypeDiscriminator ?? actual.Name.Split('`')[0];

        // A subclass that falls back to its nearest ancestor is listed at the class that says so.
        var root = declared.IsApplicationObject ? declared.Subclasses.Fallback ?? declared : declared;
        var plain = declared is { HasItems: true, Type.IsInterface: true } ? declared.ReadEmpty()?.GetType() : null;
        return new(
            $"is a {type}, and would not come back as one",
            declared.IsApplicationObject && !actual.Assembly.IsDynamic
                ? $"copy it into a known class, or store all its members with AddJsonSubclass<{root.Spelling}, {type}>(\"{name}\"), "
                    + "and list it in the JsonSerializerContext if there is one"
                : $"copy it into a {Declarations.SpellingOf(plain ?? declared.Type)}, or declare the member with its own type"
        );
    }

    /// <summary>Gives the remedy for a member whose field is behind an override or a hand-written getter, or which its reader changes.</summary>
    public Loss Advise(Shape owner, Member member) =>
        member switch
        {
            { Role: MemberRole.Transient, Field: { } field } when owner.Behavior.IsUnused(field) => new(
                $"has a second value in {field.DeclaringType!.Name}, which is not stored",
                $"remove the override, or let its accessors use base.{member.SourceName}"
            ),
            { HasOwnGetter: true, Field: { Name: [not '<', ..] } field } when this == OfValue => this with
            {
                Remedy =
                    $"mark {field.Name} with [JsonInclude, JsonPropertyName(\"{member.Name}\")] and {member.SourceName} with [JsonIgnore] "
                    + $"(a machine with that type in its state then needs 'ww machine accept'), or {Remedy}",
            },
            _ when this == OfValue && owner.Of(member.Type).HasItems && owner.Populates(member) => this with
            {
                Remedy = "remove JsonObjectCreationHandling.Populate, which adds to its initial items, or let it start empty",
            },
            { IsAutomatic: true } when this == OfValue && owner.Type.IsAssignableTo(typeof(IJsonOnDeserialized)) => this with
            {
                Remedy = "let OnDeserialized change only members with [JsonIgnore]",
            },
            _ => this,
        };

    /// <summary>Starts the path with the name of the type of the whole value.</summary>
    public Loss In(Shape root) => In(root.Name.Split('[')[0]);

    public Loss In(string step) => this with { Path = step + Path };

    public Loss In(Member member) => In($".{member.SourceName}");

    public override string ToString() => $"{Path} {Problem}; {Remedy}";
}
