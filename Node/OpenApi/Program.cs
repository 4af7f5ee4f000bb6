// A step of the build, which writes the OpenAPI document to the file that its argument names. The document comes from the assembly that
// embeds it, so a change takes a second build. The file is committed, and a build of ww alone skips this step.
using Wetware.AspNetCore.Api;
using Wetware.OpenApi;

var document = await ApiDocumentGenerator.CreateAsync(ApiEndpoints.Operations);
if (document == await File.ReadAllTextAsync(args[0]))
{
    return 0;
}

await File.WriteAllTextAsync(args[0], document);
Console.WriteLine($"{args[0]}: error: the API has changed, and this file was generated anew; review it, and build again to embed it");
return 1;
