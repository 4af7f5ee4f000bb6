using System.Globalization;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using Wetware.Types.Driver;

// Sends or receives the values of some cases with one release of Wetware.
if (args is not [("send" or "receive") and var role, var release, var level, var cases, var input, var output, .. var flags])
{
    await Console.Error.WriteLineAsync("usage: types-driver send|receive FOLDER-OF-WETWARE LEVEL CASES.dll INPUT OUTPUT [--remedies]");
    return 2;
}

AssemblyLoadContext.Default.Resolving += (context, name) =>
    new[] { release, Path.GetDirectoryName(cases)! }.Select(folder => Path.Combine(folder, $"{name.Name}.dll")).FirstOrDefault(File.Exists)
        is { } file
        ? context.LoadFromAssemblyPath(Path.GetFullPath(file))
        : null;

var types = Assembly
    .LoadFrom(cases)
    .GetExportedTypes()
    .Where(static type => type.GetMethod("Make") is not null && type.GetMethod("Probe") is not null)
    .ToDictionary(static type => type.Name);
var passages = JsonSerializer.Deserialize<List<Passage>>(await File.ReadAllBytesAsync(input))!;
foreach (var same in passages.GroupBy(static one => one.Case))
{
    var type = types[same.Key];
    var runner = (IEntrances)
        Activator.CreateInstance(
            typeof(Entrances<>).MakeGenericType(type.GetMethod("Make")!.ReturnType),
            type,
            int.Parse(level, CultureInfo.InvariantCulture),
            flags.Contains("--remedies")
        )!;
    foreach (var passage in same)
    {
        AppContext.SetData("invented", null);
        try
        {
            Action<Passage> pass = role == "send" ? runner.Send : runner.Receive;
            pass(passage);
        }
        catch (Exception failure)
        {
            passage.Refusal = (failure is TargetInvocationException { InnerException: { } inner } ? inner : failure).Message;
        }

        passage.HasInvented = AppContext.GetData("invented") is not null;
    }
}

await File.WriteAllBytesAsync(output, JsonSerializer.SerializeToUtf8Bytes(passages));
return 0;
