using System.Diagnostics;
using System.Reflection;

namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// The assertions that have failed in one run, even if their exceptions were caught. A failure counts as expected if it is thrown, or
/// rethrown by an await, inside a method such as <c>Assert.Throws</c> or while a method is on the stack that has a <c>catch</c> for such an
/// assertion exception. It also counts as expected if a loop polls it until it passes.
/// </summary>
internal sealed class FailedAssertions
{
    private readonly List<Exception> _failed = [];
    private readonly List<Exception> _ofThrows = [];
    private readonly HashSet<Exception> _expected = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>The failures that were probably polled, but by a loop that cannot be seen: in a retry library, or around a helper.</summary>
    private readonly HashSet<Exception> _retried = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>For each failed attempt that no success has followed yet, the second argument of <see cref="OnAttemptFailed"/>.</summary>
    private readonly Dictionary<Exception, object?> _attempts = [with(ReferenceEqualityComparer.Instance)];

    /// <param name="isStrict">Whether to include the failures that were only probably polled.</param>
    /// <param name="accepted">The failures to leave out.</param>
    public Exception? FindUnexpected(bool isStrict, AcceptedGaps accepted = default) =>
        _failed.Find(one => !_expected.Contains(one) && (isStrict || !_retried.Contains(one)) && !accepted.Covers(Gap.OfCaught(one)));

    /// <param name="caught">What a polling loop, or a helper that makes one attempt, has caught.</param>
    /// <param name="earlier">What the same execution of the loop has caught before, if anything. For a helper, its name.</param>
    public void OnAttemptFailed(object? caught, object? earlier)
    {
        if (_failed.Count > 0 && caught is Exception failure && caught != earlier)
        {
            _attempts[failure] = earlier;
        }
    }

    /// <param name="last">What the loop has caught last, if anything. For a helper, its name.</param>
    public void OnAttemptPassed(object? last)
    {
        if (last is string helper && _attempts.Count > 0)
        {
            _retried.UnionWith(
                _attempts
                    .Where(one => helper.Equals(one.Value as string, StringComparison.Ordinal))
                    .SelectMany(static one => Causes(one.Key))
            );
        }

        while (last is Exception failure && _attempts.Remove(failure, out last))
        {
            _expected.UnionWith(Causes(failure));
        }
    }

    /// <summary>
    /// Records an exception if it is a failed assertion. Call it from the first-chance notification, before the stack is unwound.
    /// </summary>
    public void Note(Exception thrown)
    {
        if (!IsAssertion(thrown.GetType()))
        {
            return;
        }

        var stack = new StackTrace()
            .GetFrames()
            .Select(static frame => frame.GetMethod())
            .Where(static one => one?.DeclaringType is not null)
            .Cast<MethodBase>()
            .ToList();
        if (!_failed.Contains(thrown))
        {
            _failed.Add(thrown);

            // Find out whether a method such as Assert.ThrowsAsync threw this itself. Its own failure is not an expected exception.
            var thrower = stack.SkipWhile(static one =>
                SpaceOf(one) == "System" || one.Module == typeof(FailedAssertions).Module || one.Module.Name == "Wetware.Testing.dll"
            );
            if (thrower.TakeWhile(IsOfFramework).Any(CatchesAll))
            {
                _ofThrows.Add(thrown);
            }
        }

        if (stack.Exists(method => IsOfFramework(method) ? CatchesAll(method) && !_ofThrows.Contains(thrown) : Catches(method, thrown)))
        {
            _expected.Add(thrown);
        }
        else if (stack.Exists(static method => SpaceOf(method) == "Polly"))
        {
            _retried.Add(thrown);
        }
    }

    public static bool IsAssertion(Type type) =>
        type.FullName is { } name
        && (name.StartsWith("Xunit.Sdk.", StringComparison.Ordinal) || type.Name.Contains("Assert", StringComparison.Ordinal))
        && !name.Contains("Skip", StringComparison.Ordinal)
        && !name.Contains("Inconclusive", StringComparison.Ordinal);

    /// <summary>Whether the exception is the one with which NUnit's <c>Assert.Pass</c> ends a test.</summary>
    public static bool IsPass(Exception thrown) => thrown.GetType().FullName == "NUnit.Framework.SuccessException";

    /// <summary>Whether a namespace is that of a library of assertions.</summary>
    public static bool IsFramework(string? space) =>
        space?.Split('.')[0] is "Xunit" or "NUnit" or "Shouldly" or "FluentAssertions" or "AwesomeAssertions" or "TUnit"
        || space == "Microsoft.VisualStudio.TestTools.UnitTesting";

    private static IEnumerable<Exception> Causes(Exception? failure) =>
        failure switch
        {
            null => [],
            AggregateException all => all.InnerExceptions.SelectMany(Causes),
            _ => Causes(failure.InnerException).Prepend(failure),
        };

    private static string? SpaceOf(MethodBase method) => method.DeclaringType!.Namespace?.Split('.')[0];

    private static bool IsOfFramework(MethodBase method) => IsFramework(method.DeclaringType!.Namespace);

    /// <summary>
    /// Whether a method of a test framework expects an exception, as Assert.Throws does. The name of the declaring type is searched too,
    /// because the state machine of an async method carries that method's name.
    /// </summary>
    private static bool CatchesAll(MethodBase method) =>
        $"{method.DeclaringType!.Name}.{method.Name}" is var name
        && (name.Contains("Throw", StringComparison.Ordinal) || name.Contains("Record", StringComparison.Ordinal))
        && HandlersOf(method).Any(static handler => handler.Flags != ExceptionHandlingClauseOptions.Finally);

    private static bool Catches(MethodBase method, Exception thrown) =>
        HandlersOf(method)
            .Any(handler =>
                handler is { Flags: ExceptionHandlingClauseOptions.Clause, CatchType: { } type }
                && IsAssertion(type)
                && type.IsInstanceOfType(thrown)
            );

    private static IList<ExceptionHandlingClause> HandlersOf(MethodBase method) => method.GetMethodBody()?.ExceptionHandlingClauses ?? [];
}
