using System.Diagnostics.CodeAnalysis;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>The cluster has broken a guarantee.</summary>
internal sealed class Violation(string message) : Exception(message)
{
    public static void Unless([DoesNotReturnIf(false)] bool holds, string message)
    {
        if (!holds)
        {
            throw new Violation(message);
        }
    }
}
