using System.Runtime.CompilerServices;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Linearizability.Sequential;

namespace Wetware.Linearizability;

/// <summary>A class with its operations, which must be linearizable. Create it with <see cref="Linearizable"/>. Immutable.</summary>
/// <typeparam name="T">The class under test.</typeparam>
public sealed class Linearizable<T>
{
    /// <summary>The default number of programs in each case of a property. FsCheck runs 100 cases.</summary>
    private const int CasePrograms = 4;

    private readonly ClassSpec _spec;

    internal Linearizable(ClassSpec spec) => _spec = spec;

    /// <summary>
    /// Returns the test with one more operation. Its result is what it returns, or the type of what it throws. Anything that can be
    /// awaited is. FsCheck generates and shrinks the arguments after the first; for more than two, take a tuple or a record.
    /// </summary>
    /// <param name="operation">Makes one call, such as <c>(Account account, int amount) => account.Withdraw(amount)</c>.</param>
    /// <param name="name">Its name in reports; by default, its source.</param>
    public Linearizable<T> Operation<TResult>(
        Func<T, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) => With(operation, name, static _ => Arguments.None, (system, _) => operation((T)system!));

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation(Action<T> operation, [CallerArgumentExpression(nameof(operation))] string? name = null) =>
        With(
            operation,
            name,
            static _ => Arguments.None,
            (system, _) =>
            {
                operation((T)system!);
                return CallResult.Done;
            }
        );

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg, TResult>(
        Func<T, TArg, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(operation, name, static defaults => Arguments.One(defaults.Of<TArg>()), (system, all) => operation((T)system!, (TArg)all[0]!));

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg>(Action<T, TArg> operation, [CallerArgumentExpression(nameof(operation))] string? name = null) =>
        With(
            operation,
            name,
            static defaults => Arguments.One(defaults.Of<TArg>()),
            (system, all) =>
            {
                operation((T)system!, (TArg)all[0]!);
                return CallResult.Done;
            }
        );

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg1, TArg2, TResult>(
        Func<T, TArg1, TArg2, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(
            operation,
            name,
            static defaults => defaults.Two<TArg1, TArg2>(),
            (system, all) => operation((T)system!, (TArg1)all[0]!, (TArg2)all[1]!)
        );

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg1, TArg2>(
        Action<T, TArg1, TArg2> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(
            operation,
            name,
            static defaults => defaults.Two<TArg1, TArg2>(),
            (system, all) =>
            {
                operation((T)system!, (TArg1)all[0]!, (TArg2)all[1]!);
                return CallResult.Done;
            }
        );

    /// <summary>Returns the test with one more operation, whose argument comes from your generator.</summary>
    /// <param name="values">Generates and shrinks the argument.</param>
    /// <param name="operation">Makes one call. Anything that can be awaited is.</param>
    /// <param name="name">Its name in reports; by default, its source.</param>
    public Linearizable<T> Operation<TArg, TResult>(
        Arbitrary<TArg> values,
        Func<T, TArg, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) => With(operation, name, Given(values), (system, all) => operation((T)system!, (TArg)all[0]!), hasGenerator: true);

    /// <inheritdoc cref="Operation{TArg, TResult}(Arbitrary{TArg}, Func{T, TArg, TResult}, string)"/>
    public Linearizable<T> Operation<TArg>(
        Arbitrary<TArg> values,
        Action<T, TArg> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(
            operation,
            name,
            Given(values),
            (system, all) =>
            {
                operation((T)system!, (TArg)all[0]!);
                return CallResult.Done;
            },
            hasGenerator: true
        );

    /// <summary>Returns the test in which the last operation has one caller at a time, as the producer of a ring buffer has.</summary>
    /// <param name="group">Operations with the same group share that caller. By default, the operation has a group of its own.</param>
    /// <exception cref="InvalidOperationException">The test has no operation yet.</exception>
    public Linearizable<T> SingleCaller(string? group = null) => WithLast(last => last with { Group = group ?? new object() });

    /// <summary>Returns the test in which each instance gets at most one call of the last operation, such as <c>Complete</c>.</summary>
    /// <exception cref="InvalidOperationException">The test has no operation yet.</exception>
    public Linearizable<T> Once() => WithLast(static last => last with { RunsOnce = true });

    /// <summary>
    /// Returns the test with a check that runs alone, when all calls of a program have returned. Half of the programs then end with their
    /// concurrent calls. Under controlled schedules, the check waits until background work is at rest, and time stands still while it runs.
    /// The test fails if the check throws, or returns false or an FsCheck property that fails. Anything that can be awaited is.
    /// </summary>
    /// <param name="check">Checks the instance, such as <c>pool => pool.Free + pool.Rented == 4</c>.</param>
    /// <param name="name">Its name in reports; by default, its source.</param>
    /// <exception cref="ArgumentException">The check returns another type, such as a list of errors.</exception>
    public Linearizable<T> Invariant<TResult>(Func<T, TResult> check, [CallerArgumentExpression(nameof(check))] string? name = null) =>
        WithInvariant(check, name, (system, _) => check((T)system!));

    /// <inheritdoc cref="Invariant{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Invariant(Action<T> check, [CallerArgumentExpression(nameof(check))] string? name = null) =>
        WithInvariant(check, name, (system, _) =>
        {
            check((T)system!);
            return null;
        });

    /// <summary>Runs the test under controlled schedules, as <see cref="Explorer"/> does. Its seed replays a failure exactly.</summary>
    /// <param name="options">The number and the size of the programs.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="LinearizabilityException">No order explains some results, threads race or hang, or nothing was checked.</exception>
    /// <exception cref="InvalidOperationException">The test has no operation, or the class is not deterministic with one thread.</exception>
    /// <exception cref="NotSupportedException">The object waits for something that no schedule controls, such as a socket.</exception>
    public FuzzSummary Explore(ExploreOptions? options = null, CancellationToken cancellationToken = default) =>
        new SequentialTest(_spec, ArbMap.Default).Explore(options ?? ExploreOptions.Default, isCase: false, cancellationToken);

    /// <summary>Runs the test on real threads, as <see cref="Fuzzer"/> does. No operation may wait for another one.</summary>
    /// <param name="options">The number and the size of the programs.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="LinearizabilityException">No order explains some results, a call hangs, or calls overlap in too few runs.</exception>
    /// <exception cref="InvalidOperationException">The test has no operation, or the class is not deterministic with one thread.</exception>
    public FuzzSummary Fuzz(FuzzOptions? options = null, CancellationToken cancellationToken = default) =>
        new SequentialTest(_spec, ArbMap.Default).Fuzz(options ?? FuzzOptions.Default, cancellationToken);

    /// <summary>
    /// Returns the test as a property of FsCheck. Each case explores a few programs, with a seed that FsCheck draws. So FsCheck's
    /// <c>Replay</c> fixes both the programs and their schedules. Arguments come from the generators that FsCheck's configuration
    /// registers, if any. FsCheck prints what the cases have compared, and their gaps.
    /// </summary>
    /// <param name="options">The options of each case. <c>Programs</c> is 4 by default, and <c>Seed</c> is ignored.</param>
    public Property ToProperty(ExploreOptions? options = null)
    {
        var each = (options ?? ExploreOptions.Default) with { Programs = options?.ExplicitPrograms ?? CasePrograms };
        return PropertyCases.Of(
            (generators, seed) =>
                new SequentialTest(_spec, generators).Explore(each with { Seed = seed }, isCase: true, CancellationToken.None)
        );
    }

    private static Func<Arguments, Arbitrary<object?[]>> Given<TArg>(Arbitrary<TArg> values)
    {
        ArgumentNullException.ThrowIfNull(values);
        return _ => Arguments.One(values);
    }

    private Linearizable<T> With(
        Delegate operation,
        string? name,
        Func<Arguments, Arbitrary<object?[]>> arguments,
        Func<object?, object?[], object?> execute,
        bool hasGenerator = false
    )
    {
        ArgumentNullException.ThrowIfNull(operation);
        return new(
            _spec with
            {
                Operations = [.. _spec.Operations, new(operation, new(name, operation), arguments, execute, hasGenerator)],
            }
        );
    }

    private Linearizable<T> WithInvariant(Delegate check, string? name, Func<object?, object?[], object?> execute)
    {
        ArgumentNullException.ThrowIfNull(check);
        Invariants.RequireVerdict(check, name);
        return new(
            _spec with
            {
                Invariants = [.. _spec.Invariants, new(check, new(name, check), static _ => Arguments.None, execute, false)],
            }
        );
    }

    private Linearizable<T> WithLast(Func<OperationSpec, OperationSpec> change) =>
        _spec.Operations is [.. var earlier, var last]
            ? new(_spec with { Operations = [.. earlier, change(last)] })
            : throw new InvalidOperationException("this applies to the operation before it, and the test has none; call Operation first");
}
