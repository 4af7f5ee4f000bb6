using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>What a value would lose on its way through JSON.</summary>
/// <param name="Kind">Decides whether the value is refused.</param>
/// <param name="Problem">Completes a sentence that starts with the path.</param>
/// <param name="Remedy">What the developer can change.</param>
internal sealed record Loss(LossKind Kind, string Problem, string Remedy)
{
    public const string AddConverter = "register a converter with AddJsonConverter";

    /// <summary>The place in the value, such as <c>.Lines[].Price</c>. It has no keys, because those are the application's data.</summary>
    public string Path { get; init; } = "";

    /// <summary>The innermost member.</summary>
    public Member? Member { get; init; }

    /// <summary>The members on the path that lead to the innermost one, each once.</summary>
    public Member[] Holders { get; init; } = [];

    /// <summary>Whether release 0.8 has let it pass. Unless it is <see cref="LossKind.Damage"/>, it is then only a warning.</summary>
    public bool WasTolerated { get; init; }

    /// <summary>Whether it refuses a snapshot. A private field is data there, because Apply may read it, and the log is dropped.</summary>
    public bool RefusesSnapshot => Kind == LossKind.Damage || (Kind != LossKind.Doubt && !WasTolerated);

    public static Loss OfValue(Shape shape) =>
        new(
            LossKind.Damage,
            "would come back with another value",
            shape.Kind == ShapeKind.Opaque
                ? $"{AddConverter} for {shape.Spelling}"
                : $"make it a public auto-property that no constructor changes, or {AddConverter} for its class"
        );

    public static Loss OfSubclass(Type actual, Shape declared) =>
        new(
            LossKind.Subclass,
            $"is a {Declarations.SpellingOf(actual)}, and would not come back as one",
            declared.IsApplicationObject && declared.Of(actual).IsApplicationObject
                ? $"register it with AddJsonSubclass<{declared.Spelling}, {Declarations.SpellingOf(actual)}>(name), and list it in the JsonSerializerContext if there is one"
                : $"declare the member with its own type, or {AddConverter} for {declared.Spelling}"
        );

    /// <summary>Whether a loss refuses a message, a command or a query, or its answer. The others are warnings.</summary>
    public bool RefusesMessage(bool isStrict) =>
        Kind == LossKind.Damage || (isStrict && !WasTolerated && Kind is LossKind.Subclass or LossKind.Text or LossKind.PrivateValue);

    /// <summary>Starts the path with the name of the type of the whole value.</summary>
    public Loss In(Shape root) => In(root.Name.Split('[')[0]);

    public Loss In(string step) => this with { Path = step + Path };

    public Loss In(Member member) =>
        this with
        {
            Path = $".{member.SourceName}{Path}",
            Member = Member ?? member,
            Holders = Member is null || Holders.Contains(member) ? Holders : [member, .. Holders],
        };

    public override string ToString() => $"{Path} {Problem}; {Remedy}";
}
