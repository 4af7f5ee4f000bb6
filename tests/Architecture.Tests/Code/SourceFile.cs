namespace Wetware.Architecture.Tests.Code;

/// <summary>A source file.</summary>
/// <param name="Path">The path from the root of the repository, with slashes.</param>
/// <param name="Text">Its content.</param>
internal sealed record SourceFile(string Path, string Text);
