namespace Wetware.Linearizability.Sequential;

/// <summary>What a call has returned or thrown, in a form that can be compared between two instances of the class under test.</summary>
/// <param name="Text">Its content when the call returned.</param>
/// <param name="Value">The returned value, if it can change later.</param>
/// <param name="HasIdentity">Whether callers compare that value by reference.</param>
internal sealed record CallResult(string Text, object? Value = null, bool HasIdentity = false)
{
    public override string ToString() => Text;
}
