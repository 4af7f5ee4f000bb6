using System.Runtime.CompilerServices;

namespace Wetware.Fuzz.Log;

/// <summary>The log has broken a promise in a trial.</summary>
internal sealed class LogFailure(string message) : Exception(message)
{
    public static void Unless(bool holds, [CallerArgumentExpression(nameof(holds))] string what = "", [CallerMemberName] string where = "")
    {
        if (!holds)
        {
            throw new LogFailure($"{where}: expected {what.ReplaceLineEndings("")}");
        }
    }
}
