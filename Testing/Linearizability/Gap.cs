namespace Wetware.Linearizability;

/// <summary>Something that a passing test has not checked.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Name">The name of what was not checked: a place in the code, a type, an assembly or a simulated host.</param>
public sealed record Gap(GapKinds Kind, string Name)
{
    internal static Gap OfDisposal =>
        new(GapKinds.UnobservedWork, "the disposal of the object hung or threw after some calls, as it does with one thread");

    internal static Gap OfRestlessWork =>
        new(GapKinds.UnobservedWork, "background work did not come to rest before the invariant") { Subject = "Invariant" };

    /// <summary>The field, type or operation by which <c>Accepts</c> names it; null if that is <see cref="Name"/>.</summary>
    internal string? Subject { get; init; }

    /// <summary>How the user can close it. If this is set, it fails a strict test at its end.</summary>
    internal string? Mend { get; init; }

    /// <summary>The option that accepts this gap, and no other.</summary>
    internal string Acceptance => $"to accept that, set Accepts = {nameof(GapKinds)}.{Kind}.For({Literal(Subject ?? Name)}) in the options";

    /// <summary>Its line in a summary, with the name that <c>Accepts</c> and <c>Rejects</c> take.</summary>
    internal string Line => $"unchecked: {this} [{nameof(GapKinds)}.{Kind}]";

    private string? Advice { get; init; }

    /// <inheritdoc/>
    public override string ToString() =>
        Kind switch
        {
            GapKinds.Timer => $"the timer or timeout at {Name} never fired",
            GapKinds.EarlyTimeout => $"runs in which a stalled thread made the test throw {Name} were not judged",
            GapKinds.Assembly => $"the assembly {Name} was not rewritten",
            GapKinds.SharedObject => $"several threads passed one {Name} to code that is not rewritten",
            GapKinds.ExternalCall => $"{Name} leaves the process, and ran as one step",
            GapKinds.StaticFields => $"static fields of {Name} kept their values between runs",
            GapKinds.SingleThread => $"{Name} had no second thread",
            GapKinds.CaughtAssertion => $"a failed assertion ({Name}) was caught",
            GapKinds.HostWithoutFault => $"no fault hit {Name}",
            GapKinds.TimeAssumption => $"runs in which only the passing of much time caused {Name} were not judged{Advice}",
            GapKinds.CapturedObject => $"the captured {Name} kept its state between runs; create it inside the test's function",
            GapKinds.UndecidedHistory => $"{Name} had too many possible orders, and were not judged",
            GapKinds.ReachableObjects => $"some objects that one {Name} reaches were not checked for races",
            GapKinds.MissingBarrier => $"missing barrier: {Name}",
            GapKinds.ResetVariable => $"runs changed the captured {Name}, and it was reset after them",
            GapKinds.UnobservedWork or GapKinds.UncomparedResult => Name,
            _ => $"{Kind}: {Name}",
        };

    /// <summary>The gap of a test without a model in which an operation had another result after much time than with one thread.</summary>
    internal static Gap OfTimedResult(string operation) =>
        new(GapKinds.TimeAssumption, $"a wrong result of {operation}")
        {
            Advice = "; if time must not change that result, check it in an Invariant",
        };

    internal static Gap OfCaught(Exception assertion) => new(GapKinds.CaughtAssertion, assertion.GetType().Name);

    /// <summary>Whether that is its own name, or one of its places.</summary>
    internal bool IsNamed(string name) =>
        name == (Subject ?? Name) || (name.Contains(':', StringComparison.Ordinal) && Name.Split(' ', '(', ')').Contains(name));

    private static string Literal(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
