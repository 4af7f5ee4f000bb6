namespace Wetware.Client.Serialization;

/// <summary>What a value would lose on its way through JSON.</summary>
/// <param name="Problem">Completes a sentence that starts with the path.</param>
/// <param name="Remedy">What the developer can change.</param>
internal sealed record Loss(string Problem, string Remedy)
{
    /// <summary>The place in the value, such as <c>.Lines[].Price</c>. It has no keys, because those are the application's data.</summary>
    public string Path { get; init; } = "";

    public static Loss OfMember { get; } =
        new(
            "would come back with another value",
            "make it a public auto-property with a setter and a type that JSON supports, or add a JsonConverter. "
                + "If it holds no data, mark it with [JsonIgnore]"
        );

    public static Loss OfSubclass(Type actual, Shape declared) =>
        new(
            $"is a {actual.Name}, and would not come back as one",
            declared.Kind == ShapeKind.Object
                ? $"list it on {declared.Name} with [JsonDerivedType] and a discriminator, and in the JsonSerializerContext if there is one"
                : "declare the member with that type"
        );

    public Loss In(string step) => this with { Path = step + Path };

    public override string ToString() => $"{Path} {Problem}; {Remedy}";
}
