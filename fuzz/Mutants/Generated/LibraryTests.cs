using System.Reflection;
using System.Runtime.Loader;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Calls the built tests of a library directly. Their own runner would need a process, and seconds, for each mutant.</summary>
internal sealed class LibraryTests
{
    private readonly Dictionary<string, (MethodInfo Method, object?[] Arguments)> _tests;

    /// <param name="context">Has the build of the library to test.</param>
    /// <param name="project">The folder of the tests, below tests/.</param>
    /// <exception cref="MutantException">The tests are not built.</exception>
    /// <param name="space">If set, only the tests in this namespace run, without the long ones.</param>
    public LibraryTests(AssemblyLoadContext context, string project, string? space = null)
    {
        var folder = FolderOf(project);
        context.Resolving += (_, name) => Load(name.Name);
        var assembly = Load($"Wetware.{project}") ?? throw new MutantException($"build tests/{project} first, or add --simulator-only");
        Build = assembly.ManifestModule.ModuleVersionId;
        _tests = (
            from type in assembly.GetExportedTypes()
            from method in type.GetMethods()
            where project != "Host.Tests" || IsOfConsensusAlone(type, method)
            where space is null || (type.Namespace == space && !IsMarked(type, method, "LongAttribute"))
            from row in RowsOf(method).Index()
            select KeyValuePair.Create($"{type.FullName}.{method.Name}#{row.Index}", (method, row.Item))
        ).ToDictionary(StringComparer.Ordinal);

        Assembly? Load(string? name) =>
            Path.Combine(folder, name + ".dll") is var path && File.Exists(path) ? context.LoadFromAssemblyPath(path) : null;
    }

    /// <summary>Differs between builds of the tests.</summary>
    public Guid Build { get; }

    /// <summary>Each fact, and each inline row of a theory.</summary>
    public IEnumerable<string> Names => _tests.Keys;

    public static bool IsBuilt(string project) => File.Exists(Path.Combine(FolderOf(project), $"Wetware.{project}.dll"));

    private static string FolderOf(string project) =>
        Path.Combine(Sources.Root(), $"tests/{project}/bin/Release", new DirectoryInfo(AppContext.BaseDirectory).Name);

    /// <summary>Returns how a test fails; null if it passes or is skipped.</summary>
    public string? Run(string name)
    {
        var (method, arguments) = _tests[name];
        var instance = Activator.CreateInstance(method.ReflectedType!);
        using var owned = instance as IDisposable;
        try
        {
            (method.Invoke(instance, arguments) as Task)?.Wait();
            return null;
        }
        catch (Exception failure) when (failure is TargetInvocationException or AggregateException)
        {
            return failure.InnerException!.GetType().Name is var kind && kind == "SkipException" ? null : kind;
        }
    }

    /// <summary>The other tests of the runtime start nodes, for which they need their own runner.</summary>
    private static bool IsOfConsensusAlone(Type type, MethodInfo method) =>
        type.Namespace == "Wetware.Host.Tests.Consensus"
        && !IsMarked(type, method, "SimulatedAttribute", "MediumAttribute", "LongAttribute");

    private static bool IsMarked(Type type, MethodInfo method, params string[] attributes) =>
        type.GetCustomAttributes()
            .Concat(method.GetCustomAttributes())
            .Any(one => attributes.Contains(one.GetType().Name, StringComparer.Ordinal));

    private static IEnumerable<object?[]> RowsOf(MethodInfo method) =>
        from attribute in method.GetCustomAttributes()
        where attribute.GetType().Name is "FactAttribute" or "InlineDataAttribute"
        where attribute.GetType().GetProperty("Skip")?.GetValue(attribute) is null
        let values = (object?[]?)attribute.GetType().GetProperty("Data")?.GetValue(attribute) ?? []
        select method.GetParameters().Select(to => Converted(ArgumentFor(to, values), to.ParameterType)).ToArray();

    private static object? ArgumentFor(ParameterInfo parameter, object?[] row) =>
        parameter.IsDefined(typeof(ParamArrayAttribute)) ? row[parameter.Position..]
        : parameter.Position < row.Length ? row[parameter.Position]
        : parameter.HasDefaultValue ? parameter.DefaultValue
        : throw new MutantException($"a row of {parameter.Member.Name} has no value for '{parameter.Name}'");

    private static object? Converted(object? value, Type type)
    {
        if (value is not object?[] items || !type.IsArray)
        {
            return type.IsPrimitive ? Convert.ChangeType(value, type) : value;
        }

        var array = Array.CreateInstanceFromArrayType(type, items.Length);
        items.CopyTo(array, 0);
        return array;
    }
}
