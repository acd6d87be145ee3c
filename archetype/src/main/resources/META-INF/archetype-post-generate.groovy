// Every type has its files, named after it; the project keeps those of the type that was asked for.
def names = [api: 'Api', consensus: 'Consensus', pintracker: 'Tracker', monitor: 'Monitor', informer: 'Informer',
    allocator: 'Allocator', ipfsconnector: 'Connector', datastore: 'Datastore']
def wanted = request.properties['className'] + names[request.properties['type']]
def settingsTest = request.properties['className'] + 'SettingsTest.java'
def project = new File(request.outputDirectory, request.artifactId)
project.eachFileRecurse(groovy.io.FileType.FILES) { file ->
    if (file.name.endsWith('.java') && !(file.name in [wanted + '.java', wanted + 'Test.java', settingsTest])) {
        file.delete()
    }
}
