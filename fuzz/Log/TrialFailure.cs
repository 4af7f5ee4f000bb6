using System.Runtime.CompilerServices;

namespace Wetware.Fuzz.Log;

/// <summary>A log or a Raft member has broken a guarantee in a trial.</summary>
internal sealed class TrialFailure(string message) : Exception(message)
{
    public static void Unless(bool holds, [CallerArgumentExpression(nameof(holds))] string what = "", [CallerMemberName] string where = "")
    {
        if (!holds)
        {
            throw new TrialFailure($"{where}: expected {what.ReplaceLineEndings("")}");
        }
    }

    /// <summary>
    /// Checks a rule about progress or resources, not safety. The failure's message contains "no progress".
    /// </summary>
    public static void UnlessLive(
        bool holds,
        [CallerArgumentExpression(nameof(holds))] string what = "",
        [CallerMemberName] string where = ""
    )
    {
        if (!holds)
        {
            Unless(false, what, $"no progress in {where}");
        }
    }

    /// <summary>
    /// Reports a safety failure if something forbidden happens, and a liveness failure if something allowed does not happen.
    /// </summary>
    public static void UnlessExactly(
        bool happens,
        bool isAllowed,
        [CallerArgumentExpression(nameof(happens))] string what = "",
        [CallerMemberName] string where = ""
    )
    {
        UnlessLive(happens || !isAllowed, what, where);
        if (happens && !isAllowed)
        {
            Unless(false, $"the opposite of {what}", where);
        }
    }

    public static bool Throws<T>(Action action)
        where T : Exception => MessageOf<T>(action).Length > 0;

    /// <summary>Returns the message of the exception that the action throws; empty if it throws none.</summary>
    public static string MessageOf<T>(Action action)
        where T : Exception
    {
        try
        {
            action();
            return "";
        }
        catch (T failure)
        {
            return failure.Message;
        }
    }
}
