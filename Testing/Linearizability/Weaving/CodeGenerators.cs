using System.Diagnostics;
using System.Reflection;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Decides in which runs the static fields of code-generating packages are reset. These fields cache the generated code, and generating it
/// again takes as long as many runs. So they are reset for every run until a budget is used up, and then only for a share of the runs. The
/// cost is counted in steps of the scheduler, not in time, so that a seed makes the same decisions on every computer.
/// </summary>
/// <param name="isPackage">Whether an assembly is a rewritten package.</param>
/// <param name="hasBudget">Whether the test has a budget of steps, most of which must remain for its schedules.</param>
internal sealed class CodeGenerators(Predicate<Assembly> isPackage, bool hasBudget)
{
    /// <summary>What a generated method, type or regular expression costs, in steps of the scheduler.</summary>
    private const int GenerationSteps = 20_000;

    /// <summary>The minimum number of runs for which the packages' static fields are reset, whatever that costs.</summary>
    private const int FreshRunsMin = 40;

    /// <summary>The total steps that runs with reset fields may take before any run keeps the fields.</summary>
    private const int FreshStepsFree = 10_000_000;

    /// <summary>The same in a test with a budget, where no minimum number of runs applies.</summary>
    private const int FreshStepsOfBudget = 2_000_000;

    /// <summary>
    /// Once the budget is used up, runs that keep the fields get this many steps for each step of the runs that reset them.
    /// </summary>
    private const int KeptStepsFactor = 8;

    /// <summary>
    /// The names of the packages that have generated code, and of their dependencies. Their static fields are kept or reset together, to
    /// stay consistent.
    /// </summary>
    private readonly HashSet<string> _names = [];
    private readonly HashSet<Assembly> _callers = [];
    private long _generated;
    private long _counted;
    private long _freshRuns;
    private long _freshSteps;
    private long _keptSteps;
    private bool _isKept;

    /// <summary>The number of runs since the fields were last reset.</summary>
    public int KeptRuns { get; private set; }

    /// <summary>What all generated code has cost. It counts as set-up, also if a container of services puts it off until the second call.</summary>
    public long Steps => _generated * GenerationSteps;

    /// <summary>The calling thread generates code. Each package on its stack may cache the result.</summary>
    public void Note()
    {
        _generated++;
        var callers = new StackTrace().GetFrames().Select(static frame => frame.GetMethod()?.Module.Assembly).OfType<Assembly>();
        foreach (var caller in callers.Where(one => _callers.Add(one) && isPackage(one)))
        {
            _names.UnionWith(caller.GetReferencedAssemblies().Append(caller.GetName()).Select(static one => one.Name!));
        }
    }

    /// <param name="steps">The steps of all earlier runs.</param>
    public void BeginRun(long steps)
    {
        var total = steps + Steps;
        if (_isKept)
        {
            _keptSteps += total - _counted;
        }
        else if (_names.Count > 0)
        {
            _freshRuns++;
            _freshSteps += total - _counted;
        }

        _counted = total;
        var excess = _freshSteps - (_keptSteps / KeptStepsFactor);
        _isKept = hasBudget ? excess > FreshStepsOfBudget : _freshRuns >= FreshRunsMin && excess > FreshStepsFree;
        KeptRuns = _isKept ? KeptRuns + 1 : 0;
    }

    /// <summary>Whether the static fields of an assembly keep their values in this run.</summary>
    public bool Keeps(Assembly assembly) => _isKept && isPackage(assembly) && _names.Contains(assembly.FullName!.Split(',')[0]);
}
