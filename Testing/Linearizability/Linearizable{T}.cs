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

    private readonly Func<object?> _create;
    private readonly OperationSpec[] _operations;

    internal Linearizable(Func<object?> create, OperationSpec[] operations)
    {
        _create = create;
        _operations = operations;
    }

    /// <summary>
    /// Returns the test with one more operation. Its result is what it returns, or the type of what it throws. A task or a value task is
    /// awaited. FsCheck generates and shrinks the arguments after the first; for more than two, take a tuple or a record.
    /// </summary>
    /// <param name="operation">Makes one call, such as <c>(Account account, int amount) => account.Withdraw(amount)</c>.</param>
    /// <param name="name">Its name in reports; by default, its source.</param>
    public Linearizable<T> Operation<TResult>(
        Func<T, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) => With(operation, name, Arguments.None, (system, _) => ResultReader.Complete(operation((T)system!)));

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation(Action<T> operation, [CallerArgumentExpression(nameof(operation))] string? name = null) =>
        With(operation, name, Arguments.None, (system, _) =>
        {
            operation((T)system!);
            return ResultReader.Done;
        });

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg, TResult>(
        Func<T, TArg, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(operation, name, Arguments.One(Arguments.Default<TArg>()), (system, all) =>
            ResultReader.Complete(operation((T)system!, (TArg)all[0]!))
        );

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg>(Action<T, TArg> operation, [CallerArgumentExpression(nameof(operation))] string? name = null) =>
        With(operation, name, Arguments.One(Arguments.Default<TArg>()), (system, all) =>
        {
            operation((T)system!, (TArg)all[0]!);
            return ResultReader.Done;
        });

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg1, TArg2, TResult>(
        Func<T, TArg1, TArg2, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(operation, name, Arguments.Two<TArg1, TArg2>(), (system, all) =>
            ResultReader.Complete(operation((T)system!, (TArg1)all[0]!, (TArg2)all[1]!))
        );

    /// <inheritdoc cref="Operation{TResult}(Func{T, TResult}, string)"/>
    public Linearizable<T> Operation<TArg1, TArg2>(
        Action<T, TArg1, TArg2> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) => With(operation, name, Arguments.Two<TArg1, TArg2>(), (system, all) =>
        {
            operation((T)system!, (TArg1)all[0]!, (TArg2)all[1]!);
            return ResultReader.Done;
        });

    /// <summary>Returns the test with one more operation, whose argument comes from your generator.</summary>
    /// <param name="values">Generates and shrinks the argument.</param>
    /// <param name="operation">Makes one call. A task or a value task is awaited.</param>
    /// <param name="name">Its name in reports; by default, its source.</param>
    public Linearizable<T> Operation<TArg, TResult>(
        Arbitrary<TArg> values,
        Func<T, TArg, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(
            operation,
            name,
            Arguments.One(values ?? throw new ArgumentNullException(nameof(values))),
            (system, all) => ResultReader.Complete(operation((T)system!, (TArg)all[0]!)),
            hasGenerator: true
        );

    /// <inheritdoc cref="Operation{TArg, TResult}(Arbitrary{TArg}, Func{T, TArg, TResult}, string)"/>
    public Linearizable<T> Operation<TArg>(
        Arbitrary<TArg> values,
        Action<T, TArg> operation,
        [CallerArgumentExpression(nameof(operation))] string? name = null
    ) =>
        With(
            operation,
            name,
            Arguments.One(values ?? throw new ArgumentNullException(nameof(values))),
            (system, all) =>
            {
                operation((T)system!, (TArg)all[0]!);
                return ResultReader.Done;
            },
            hasGenerator: true
        );

    /// <summary>Runs the test under controlled schedules, as <see cref="Explorer"/> does. Its seed replays a failure exactly.</summary>
    /// <param name="options">The number and the size of the programs.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="LinearizabilityException">No order explains some results, threads race or hang, or nothing was checked.</exception>
    /// <exception cref="InvalidOperationException">The test has no operation, or the class is not deterministic with one thread.</exception>
    /// <exception cref="NotSupportedException">The object waits for something that no schedule controls, such as a socket.</exception>
    public FuzzSummary Explore(ExploreOptions? options = null, CancellationToken cancellationToken = default) =>
        new SequentialTest(_create, _operations).Explore(options ?? ExploreOptions.Default, isPart: false, cancellationToken);

    /// <summary>Runs the test on real threads, as <see cref="Fuzzer"/> does. No operation may wait for another one.</summary>
    /// <param name="options">The number and the size of the programs.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="LinearizabilityException">No order explains some results, a call hangs, or calls overlap in too few runs.</exception>
    /// <exception cref="InvalidOperationException">The test has no operation, or the class is not deterministic with one thread.</exception>
    public FuzzSummary Fuzz(FuzzOptions? options = null, CancellationToken cancellationToken = default) =>
        new SequentialTest(_create, _operations).Fuzz(options ?? FuzzOptions.Default, cancellationToken);

    /// <summary>
    /// Returns the test as a property of FsCheck. Each case explores a few programs, with a seed that FsCheck draws. So FsCheck's
    /// <c>Replay</c> fixes both the programs and their schedules.
    /// </summary>
    /// <param name="options">The options of each case. <c>Programs</c> is 4 by default, and <c>Seed</c> is ignored.</param>
    public Property ToProperty(ExploreOptions? options = null)
    {
        var each = (options ?? ExploreOptions.Default) with { Programs = options?.ExplicitPrograms ?? CasePrograms };
        return Prop.ForAll(Gen.Choose(0, int.MaxValue - 1).ToArbitrary(), seed =>
        {
            _ = new SequentialTest(_create, _operations).Explore(each with { Seed = (ulong)seed }, isPart: true, CancellationToken.None);
        });
    }

    private Linearizable<T> With(
        Delegate operation,
        string? name,
        Arbitrary<object?[]> arguments,
        Func<object?, object?[], object?> execute,
        bool hasGenerator = false
    )
    {
        ArgumentNullException.ThrowIfNull(operation);
        return new(_create, [.. _operations, new(operation, new(name, operation), arguments, execute, hasGenerator)]);
    }
}
