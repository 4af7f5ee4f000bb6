using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;
using Wetware.Compiler;
using Wetware.Compiler.Emit;
using Wetware.Compiler.Request;

namespace Wetware.SourceGenerator;

/// <summary>
/// Generates the C# of a project's Cap'n Proto schemas inside the C# compiler. Editing C# code does not make the generator run again.
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class SchemaGenerator : IIncrementalGenerator
{
    private static readonly DiagnosticDescriptor s_failure = new(
        "CAPNP0001",
        "No code was generated",
        "{0}",
        "Capnp",
        DiagnosticSeverity.Error,
        true
    );
    private static readonly DiagnosticDescriptor s_error = new(
        "CAPNP0003",
        "A schema has an error",
        "{0}",
        "Capnp",
        DiagnosticSeverity.Error,
        true
    );
    private static readonly DiagnosticDescriptor s_warning = new(
        "CAPNP0004",
        "A schema has a mistake",
        "{0}",
        "Capnp",
        DiagnosticSeverity.Warning,
        true
    );

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var files = context
            .AdditionalTextsProvider.Combine(context.AnalyzerConfigOptionsProvider)
            .Select(static (file, _) => InputFile.Of(file.Left, file.Right.GetOptions(file.Left)));
        context.RegisterSourceOutput(files.Collect(), GenerateAll);
    }

    private static void GenerateAll(SourceProductionContext context, ImmutableArray<InputFile> inputs)
    {
        var files = inputs.DistinctBy(file => file.FullPath).ToDictionary(file => file.FullPath);
        var (names, errors) = (new HashSet<string>(StringComparer.OrdinalIgnoreCase), new HashSet<CompileError>());
        var declared = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var schema in files.Values.Where(file => file.IsRequested))
        {
            try
            {
                var generated = Generate(schema, files, declared, errors, context.CancellationToken);
                var name = string.Concat(generated.Path.Select(letter => char.IsLetterOrDigit(letter) || letter == '.' ? letter : '-'));
                while (!names.Add(name))
                {
                    name = "_" + name;
                }

                context.AddSource(name, generated.Text);
            }
            catch (CompileException fault)
            {
                errors.UnionWith(fault.Errors);
            }
            catch (Exception fault) when (fault is RequestException or IOException or UnauthorizedAccessException)
            {
                Report(context, s_failure, new(schema.FullPath, 1, 1, fault.Message));
            }
        }

        foreach (var error in errors)
        {
            Report(context, error.IsWarning ? s_warning : s_error, error);
        }
    }

    private static GeneratedFile Generate(
        InputFile schema,
        Dictionary<string, InputFile> files,
        Dictionary<string, string> declared,
        HashSet<CompileError> warnings,
        CancellationToken cancellationToken
    )
    {
        var items = files.Values.Where(file => file.IsRequested || file.Namespace.Length > 0).Select(file => file.Item);
        var (generated, found) = schema.Item.Generate(items, Read, declared);
        warnings.UnionWith(found);
        return generated;

        // Read only files that the project lists, because the build would not notice a change to any other file.
        byte[]? Read(string path) =>
            files.TryGetValue(path, out var file) ? file.Read(cancellationToken)
            : File.Exists(path)
                ? throw new IOException($"add <AdditionalFiles Include=\"{path}\" /> to the project, because a schema uses it")
            : null;
    }

    private static void Report(SourceProductionContext context, DiagnosticDescriptor kind, CompileError error)
    {
        var at = new LinePosition(error.Line - 1, error.Column - 1);
        context.ReportDiagnostic(Diagnostic.Create(kind, Location.Create(error.Path, default, new(at, at)), error.Message));
    }
}
