using System.Runtime.CompilerServices;

namespace Wetware.Fuzz.Log;

/// <summary>A log or a member has broken a promise in a trial.</summary>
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
    /// For a rule that protects progress or resources. The words of its message keep a mutant out of the score for safety.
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
    /// It is unsafe if something happens that is not allowed, and a lack of progress if it is allowed and does not happen.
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

    /// <summary>Empty if nothing is thrown.</summary>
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
