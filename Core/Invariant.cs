using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Wetware.Core;

/// <summary>
/// Checks conditions that hold in every correct program. The checks are active in release builds: they stop a faulty program before it
/// stores or sends a wrong result. Do not use it for failures that a correct program can meet (bad input, a full disk, a dead peer): report
/// those as results or with their own exceptions.
/// </summary>
public static class Invariant
{
    /// <summary>Checks that <paramref name="condition"/> holds.</summary>
    /// <param name="condition">The condition, which must be true.</param>
    /// <param name="expression">The text of the condition. The compiler supplies it.</param>
    /// <exception cref="InvariantException">The condition is false.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Check([DoesNotReturnIf(false)] bool condition, [CallerArgumentExpression(nameof(condition))] string expression = "")
    {
        if (!condition)
        {
            Fail(expression);
        }
    }

    /// <summary>Marks code that a correct program never reaches.</summary>
    /// <param name="message">The situation that should be impossible.</param>
    /// <exception cref="InvariantException">Always.</exception>
    [DoesNotReturn]
    [MethodImpl(MethodImplOptions.NoInlining)]
    [StackTraceHidden]
    public static void Fail(string message) => throw new InvariantException(message);
}
