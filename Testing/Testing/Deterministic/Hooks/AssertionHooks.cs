using System.Reflection;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>The runtime forgets the exception of a task that nobody awaits. A failed assertion in one must still fail the test.</summary>
internal static class AssertionHooks
{
    [Hook("TaskExceptionHolder::AddFaultException(Object)")]
    public static void Note(object holder, object fault)
    {
        if (
            fault is Exception failure
            && failure.GetType().FullName is { } type
            && (type.StartsWith("Xunit.", StringComparison.Ordinal) || type.Contains("Assert", StringComparison.Ordinal))
        )
        {
            Kernel.Current.Runtime.FailedAssertions.Add((holder, failure));
        }
    }

    internal static Exception? FindUnobserved(Kernel kernel) =>
        kernel
            .Runtime.FailedAssertions.Find(static one =>
                one.Holder.GetType().GetField("m_isHandled", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(one.Holder) is false
            )
            .Assertion;
}
