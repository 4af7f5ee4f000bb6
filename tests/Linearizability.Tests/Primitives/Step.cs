namespace Wetware.Linearizability.Tests.Primitives;

/// <summary>An operation of <see cref="Catalog"/>, and the thread that is to do it.</summary>
internal sealed record Step(int Thread, string Operation)
{
    public override string ToString() => $"{Thread}: {Operation}";
}
